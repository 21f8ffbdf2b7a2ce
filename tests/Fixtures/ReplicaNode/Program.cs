using Catga;
using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Cluster.Kubernetes;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ReplicaNode;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft", LogLevel.Warning).AddSimpleConsole(log => log.TimestampFormat = "HH:mm:ss.fff ");
IServiceCollection services = builder.Services;
Setup setup = builder.Configuration.GetValue<Setup>("Setup");
services.AddDbContextPool<SaleContext>(options => SaleContext.Connect(options, builder.Configuration["Database"]!));
services.AddSingleton<PublishedKeys>();
services.AddSingleton<IMessageBus>(provider => provider.GetRequiredService<PublishedKeys>());
services.AddCatga();
_ = setup switch
{
    Setup.Service => services.WithDatabase<SaleContext>().UseLeader(),
    Setup.ServiceWithoutLeader => services.WithDatabase<SaleContext>(),
    Setup.Relay => services.AddCatgaEntityFramework<SaleContext>().AddOutboxRelay(),
    _ => services.AddCatgaEntityFramework<SaleContext>().AddCatgaCluster().AddOutboxProcessor(),
};
_ = setup switch
{
    Setup.Database => services.AddDatabaseEngine(),
    Setup.Etcd => services.AddEtcdEngine(builder.Configuration["EtcdAddress"]!, builder.Configuration["ClusterName"]!),
    Setup.Kubernetes => services.AddKubernetesEngine("shop"),
    Setup.DotNext => services.AddDotNextEngine(),
    _ => services,
};
if (builder.Configuration.GetValue<bool>("Invoices"))
{
    services.AddJobs().AddForwardToLeaderBehavior<IssueInvoice, Unit>();
    services.AddSingletonTask<SavingClerk>().AddSingletonTask<SendingClerk>().AddSingletonTask<EnqueuingClerk>();
}

if (setup is not (Setup.Relay or Setup.ServiceWithoutLeader))
    services.AddForwardToLeaderBehavior<Sell, Unit>().AddForwardToLeaderBehavior<TakeSeat, Unit>().AddSingletonTask<Watchman>();
if (setup is Setup.Kubernetes)
    services.AddHealthChecks().AddClusterHealthCheck();

// With the individual calls, a frozen handler keeps its locks.
bool usesTill = setup is Setup.Service or Setup.ServiceWithoutLeader;
WebApplication app = builder.Build();
app.MapGet("/leader", () => app.Services.GetService<IClusterCoordinator>()?.LeaderEndpoint ?? "none");
app.MapGet("/term", () => app.Services.GetService<IClusterCoordinator>()?.Status.LeadershipTerm?.Term ?? 0);
app.MapGet("/published/{text}", (string text, PublishedKeys bus) => bus.Contains(text));
app.MapPost("/sales/{text}", async (string text, ISender sender, CancellationToken cancellationToken) =>
    (await sender.SendAsync(new Sell(text, usesTill), cancellationToken)).Match<IResult>(
        _ => TypedResults.Ok(),
        error => TypedResults.Text(error.ToString(), statusCode: StatusCodes.Status503ServiceUnavailable)));
app.MapPost("/seats/{seat}", async (int seat, ISender sender, CancellationToken cancellationToken) =>
    (await sender.SendAsync(new TakeSeat(seat), cancellationToken)).IsSuccess ? Results.Ok() : Results.StatusCode(503));
app.Run();
