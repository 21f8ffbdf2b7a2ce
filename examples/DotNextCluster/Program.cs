using Catga;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using DotNextCluster;
using Microsoft.Extensions.Options;
using Support;

if (UnknownOption.Explain(args) is { } mistake)
{
    await Console.Error.WriteLineAsync(mistake);
    return 2;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Configuration["Cluster:PersistentStatePath"] ??= "cluster-state";

// DotNext elects the leader, and keeps the parcels in its log and its snapshots. Nodes can share the parent folder.
builder.Services.AddDotNextEngine();
builder.Services.AddSingleton(services =>
{
    RaftClusterConfiguration node = services.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
    string folder = Path.Combine(node.PersistentStatePath!, $"parcels-{new Uri(node.LocalNodeEndpoint).Port}");
    return new ParcelRegister(Directory.CreateDirectory(folder));
});
builder.Services.AddSingleton<IStateMachine>(services => services.GetRequiredService<ParcelRegister>());

builder.Services.AddCatga().WithCluster();
builder.Services.AddSingletonTask<PrinterCheck>();
builder.Services.AddHealthChecks().AddClusterHealthCheck();
builder.Services.AddSingleton<LabelPrinter>();

WebApplication app = builder.Build();

app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");

// Any node accepts this command, and the leader executes it.
app.MapPost("/labels/{parcel}", async (string parcel, IMediator mediator, CancellationToken cancellationToken) =>
    Answer(await mediator.SendAsync(new PrintLabel(parcel), cancellationToken)));

// The leader changes and reads the replicated state.
app.MapPost("/parcels/{parcel}", async (string parcel, IMediator mediator, CancellationToken cancellationToken) =>
    Answer(await mediator.SendAsync(new RegisterParcel(parcel), cancellationToken)));
app.MapGet("/parcels", async (IMediator mediator, CancellationToken cancellationToken) =>
    Answer(await mediator.SendAsync(new ListParcels(), cancellationToken)));

// Only the leader accepts this command.
app.MapPost("/roll", async (IMediator mediator, CancellationToken cancellationToken) =>
    Answer(await mediator.SendAsync(new ChangeRoll(), cancellationToken)));

try
{
    await app.RunAsync();
    return 0;
}
catch (OptionsValidationException wrong)
{
    await Console.Error.WriteLineAsync(wrong.Message);
    return 1;
}

// The status shows whether the command was executed, was not executed, or has an unknown outcome.
static IResult Answer(CatgaResult<string> result) => result.Match<IResult>(
    text => TypedResults.Text(text),
    error => TypedResults.Problem(error.Message, title: error.Code, statusCode: error.Code switch
    {
        ClusterErrorCodes.NotLeader => StatusCodes.Status421MisdirectedRequest,
        ClusterErrorCodes.OutcomeUnknown => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status503ServiceUnavailable,
    }));
