using Catga;
using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Store;
using LedgerNode;
using LedgerNode.Locking;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
if (builder.Configuration["Folder"] is not null)
{
    await LockingNode.RunAsync(builder);
    return;
}

string engine = builder.Configuration["Engine"]!;
builder.Services.AddCatga();
builder.Services.AddCatgaCluster();
if (engine == "dotnext")
    builder.Services.AddDotNextEngine();
else if (engine == "database")
    builder.Services.AddDatabaseEngine(options => options.Lease = TimeSpan.FromSeconds(3));

if (builder.Configuration["Database"] is { } database)
{
    builder.Services.AddDbContextPool<LedgerContext>(options => LedgerContext.Connect(options, database));
    builder.Services.AddCatgaEntityFramework<LedgerContext>();
    builder.Services.AddScoped<ILedger, DatabaseLedger>();
}
else
{
    builder.Services.AddReplicatedStore();
    builder.Services.AddScoped<ILedger, StoreLedger>();
}

builder.Services.AddJobs(options => options.KeptRuns = 1_000);
if (builder.Configuration.GetValue<bool>("HasJobs"))
{
    foreach (string job in (string[])["all", "newest"])
    {
        builder.Services.AddSchedule(
            new WriteRun(job), JobSchedule.Every(TimeSpan.FromSeconds(1)) with { RunsAllMissed = job == "all" }, job);
    }
}

WebApplication app = builder.Build();
app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");
app.MapGet("/entries", (ILedger ledger, CancellationToken cancellationToken) => ledger.ReadAsync(cancellationToken));
app.MapPost("/entries/{text}", async (string text, ISender sender, CancellationToken cancellationToken) =>
    Answer(await sender.SendAsync(new WriteEntry(text), cancellationToken)));
app.MapGet("/jobs/{job}/runs", async (string job, int max, IJobScheduler jobs, CancellationToken cancellationToken) =>
    Answer(await jobs.ReadRunsAsync(job, max, cancellationToken)));
app.MapPost("/jobs/{job}/pause", async (string job, IJobScheduler jobs, CancellationToken cancellationToken) =>
    Answer(await jobs.PauseAsync(job, cancellationToken)));
await app.RunAsync();

static IResult Answer<T>(CatgaResult<T> result) => result.Match<IResult>(
    value => TypedResults.Ok(value),
    error => TypedResults.Text(error.ToString(), statusCode: StatusCodes.Status503ServiceUnavailable));
