using Catga;
using Catga.Cluster.Database;
using Catga.Dashboard;
using Catga.Inbox;
using Catga.Service;
using Microsoft.AspNetCore.Identity;
using TeamTasks.Application;
using TeamTasks.Infrastructure;
using TeamTasks.Web;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
if (CommandLine.FindMistake(args, builder.Configuration) is { } mistake)
{
    await Console.Error.WriteLineAsync(mistake);
    return 1;
}

if (builder.Configuration["port"] is { } port)
    builder.WebHost.UseUrls($"http://localhost:{port}");
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddTeamDatabase(builder.Configuration);

// Users register and log in at the endpoints of ASP.NET Core Identity.
builder.Services.AddAuthorization();
builder.Services.AddIdentityApiEndpoints<IdentityUser>().AddEntityFrameworkStores<TeamContext>();
builder.Services.AddSingleton<CurrentUser>();
builder.Services.AddSingleton<ICurrentUser>(provider => provider.GetRequiredService<CurrentUser>());
builder.Services.AddSingleton<IInboxCaller>(provider => provider.GetRequiredService<CurrentUser>());

// The nodes find each other in the database, which also elects their leader. One node is enough, and so are two.
builder.Services.AddCatga().WithDatabase<TeamContext>();
builder.Services.Configure<DatabaseEngineOptions>(
    options => options.Lease = builder.Configuration.GetValue("Lease", options.Lease));

// Without a broker, there is no shipping service, and the events of the tasks stay in this application.
if (builder.Configuration.GetValue<Uri>("RabbitMq") is { } broker)
    builder.Services.UseRabbitMq(bus => (bus.Broker, bus.Queue) = (broker, "TeamTasks"));

builder.Services.AddCors();
if (args.Contains("--otlp"))
    builder.Services.AddTelemetry();

await using WebApplication app = builder.Build();
await app.Services.MigrateAsync();
if (args is ["migrate", ..])
    return 0;

app.UseStatusCodePages();

// On one machine, each node is a separate website. If a node fails, its page switches to another node.
if (app.Environment.IsDevelopment())
    app.UseCors(policy => policy.AllowClusterNodes(app.Services));
app.MapIdentityApi<IdentityUser>();
app.MapTeam();
app.MapLivePage();
await app.RunAsync();
return 0;
