using Catga;
using Catga.Dashboard;
using Catga.Jobs;
using Catga.Store;
using OrderSystem;
using OrderSystem.Cluster;
using OrderSystem.Http;
using OrderSystem.Page;
using OrderSystem.Validation;

// Validation runs before anything else, so an invalid request is not forwarded and uses up no idempotency key.
[assembly: PipelineBehavior(typeof(ValidationBehavior<,>), Order = BehaviorOrder.Forward - 1)]

if (await StoppedNode.TryRunAsync(args))
    return ExitCode.Stopped;

if (await OperatorCommands.TryRunAsync(args) is { } exitCode)
    return exitCode;

if (!CommandLine.Read(args).TryGetValue(out CommandLine? commandLine, out CatgaError? mistake))
{
    await Console.Error.WriteLineAsync(mistake.Message);
    return ExitCode.WrongCommandLine;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
if (!NodeAddress.Choose(commandLine.Port, builder.Configuration).TryGetValue(out string? address, out mistake))
{
    await Console.Error.WriteLineAsync(mistake.Message);
    return ExitCode.WrongCommandLine;
}

// If the settings contain members, the node belongs to a cluster, even without --cluster.
if (builder.Configuration.GetSection("Cluster:Members").GetChildren().Any())
    commandLine = commandLine with { IsClustered = true };
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);

builder.Services.AddCatga().UseDefaults(2);
builder.Services.AddJobs();
builder.Services.AddHttp();
builder.Services.AddCors();
builder.AddOrderCluster(commandLine, address);
if (commandLine.SendsTelemetry)
    builder.Services.AddTelemetry(address);

await using WebApplication app = builder.Build();
try
{
    app.UseProblemDetails();
    if (app.Environment.IsDevelopment())
    {
        // On one machine, each node is a website of its own. If a node fails, its page continues with another one.
        app.UseCors(policy => policy.AllowClusterNodes(app.Services)
            .WithExposedHeaders(ClusterEndpoint.HandledBy, ClusterEndpoint.TakenBy));
    }

    app.UseHandledBy();
    app.MapOrders();
    app.MapOutbox();
    app.MapCluster();
    app.MapLivePage(commandLine.IsClustered);
    if (!commandLine.IsClustered)
        app.MapHealth();
    app.MapStoreBackup();
    await app.StartAsync();
}
catch (Exception exception) when (FailedStart.Explain(exception) is { } sentence)
{
    // The host first writes its own log, so that this message is the last one on the screen.
    await app.DisposeAsync();
    await Console.Error.WriteLineAsync(sentence);
    return ExitCode.NotStarted;
}

string started = app.Environment.IsDevelopment()
    ? $"The order system is running. Open {address} in your browser."
    : $"The order system listens on {address}.";
await Console.Out.WriteLineAsync($"{started} Ctrl+C stops it.");
try
{
    await app.WaitForShutdownAsync();
    return ExitCode.Stopped;
}
catch (InvalidOperationException failure)
{
    // The node had a fatal error. The exit code tells the service manager to start the process again.
    await Console.Error.WriteLineAsync(failure.Message);
    return ExitCode.NodeFailed;
}
