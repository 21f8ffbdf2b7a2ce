using Catga;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using GrpcForwarding;
using Microsoft.AspNetCore.Server.Kestrel.Core;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

// Without TLS, gRPC needs a port that serves only HTTP/2. The nodes detect this for their other traffic.
builder.WebHost.ConfigureKestrel(kestrel =>
    kestrel.ConfigureEndpointDefaults(endpoint => endpoint.Protocols = HttpProtocols.Http2));

builder.Services.AddCatga().WithCluster();
builder.Services.AddSingleton<IClusterForwarder, GrpcClusterForwarder>();
builder.Services.AddGrpc();

WebApplication app = builder.Build();
app.MapGrpcService<CommandService>();

app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");
app.MapPost("/tickets/{customer}", async (string customer, IMediator mediator, CancellationToken cancellationToken) =>
    (await mediator.SendAsync(new TakeTicket(customer), cancellationToken)).Match<IResult>(
        ticket => TypedResults.Ok(ticket),
        error => TypedResults.Problem(error.Message, title: error.Code)));

await app.RunAsync();
