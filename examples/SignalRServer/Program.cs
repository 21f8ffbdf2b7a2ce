using System.Security.Claims;
using Catga;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Service;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.SignalR;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using SignalRServer;
using SignalRServer.Devices;
using SignalRServer.Identity;
using SignalRServer.Users;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
if (!builder.Environment.IsDevelopment())
    throw new InvalidOperationException("This example accepts any login, so it runs only in Development.");

builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, DemoLoginHandler>("Demo", _ => { });
builder.Services.AddAuthorization();

string? database = builder.Configuration["Database"];
if (database is null)
{
    builder.Services.AddCatga().WithReplicatedStore();
}
else
{
    builder.Services.AddDbContextPool<ServerContext>(options => options.UseNpgsql(database));
    builder.Services.AddCatga().WithDatabase<ServerContext>().UseLeader();
}

builder.Services.AddKeyClaims<Device>();
builder.Services.AddSignalR(options => options.AddFilter<HttpContextHubFilter>());
builder.Services.AddSingleton<IUserIdProvider, TenantUserIdProvider>();

builder.Services.Configure<KeyedTaskOptions>(options => options.ClaimDrainRate = 50);
builder.Services.AddHealthChecks().AddKeyClaimsHealthCheck();

WebApplication app = builder.Build();
app.MapHub<DeviceHub>("/hubs/devices");
app.MapHub<UserHub>("/hubs/users");
app.MapHealthChecks("/health/connections/ready", new HealthCheckOptions
{
    Predicate = check => check.Name == "catga-claims",
    ResultStatusCodes = { [HealthStatus.Degraded] = StatusCodes.Status503ServiceUnavailable },
});
app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");

RouteGroupBuilder api = app.MapGroup("").RequireAuthorization();
api.MapPost("/devices/{name}/unlock", async (string name, HttpContext http, IMediator mediator) =>
    (await mediator.SendAsync(new Unlock(http.User.InTenant(name)), http.RequestAborted)).ToHttpResult());
api.MapPost("/users/{name}/messages", (string name, string text, ClaimsPrincipal user, IClusterMessenger messenger) =>
    PushAsync(messenger, new UserMessage(user.InTenant(name), text)));
api.MapPost("/groups/{name}/messages", (string name, string text, ClaimsPrincipal user, IClusterMessenger messenger) =>
    PushAsync(messenger, new GroupMessage(user.InTenant(name), text)));
api.MapPost("/nodes/this/drain", async (IClusterControl control, IClusterCoordinator cluster) =>
    (await control.DrainNodeAsync(cluster.NodeId)).ToHttpResult());
api.MapPost("/nodes/this/resume", async (IClusterControl control, IClusterCoordinator cluster) =>
    (await control.ResumeNodeAsync(cluster.NodeId)).ToHttpResult());

if (database is not null)
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<ServerContext>().Database.EnsureCreatedAsync();
}

await app.RunAsync();

// Returns the nodes whose connections may have missed the message.
static async Task<string?[]> PushAsync(IClusterMessenger messenger, INotification message)
{
    IReadOnlyList<NodeAnswer<Unit>> answers = await messenger.PublishToAllAsync(message);
    return [.. answers.Where(answer => !answer.Result.IsSuccess).Select(answer => answer.NodeId)];
}
