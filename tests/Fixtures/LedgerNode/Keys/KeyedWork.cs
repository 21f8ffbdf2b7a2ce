using System.Diagnostics.Metrics;
using Catga;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Store;
using LedgerNode.Locking;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace LedgerNode.Keys;

/// <summary>Gives a <see cref="LockingNode"/> a task for each of its keys, unless its libraries have no such tasks.</summary>
internal static class KeyedWork
{
    private static long _requests;

    public static void AddTo(WebApplicationBuilder builder)
    {
        if (builder.Configuration["Keys"] is null)
            return;

        if (builder.Configuration.GetValue<bool>("HasStore"))
            builder.Services.AddReplicatedStore();
        AddTask(builder.Services, builder.Configuration.GetValue<int>("Keys"));
    }

    /// <summary>Lets a test read how many HTTP requests this process has sent.</summary>
    public static void Map(WebApplication app)
    {
        if (app.Configuration["Keys"] is null)
            return;

        MeterListener listener = new()
        {
            InstrumentPublished = static (instrument, listening) =>
            {
                if (instrument.Name == "http.client.request.duration")
                    listening.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>(static (_, _, _, _) => Interlocked.Increment(ref _requests));
        listener.Start();
        app.Lifetime.ApplicationStopped.Register(listener.Dispose);
        app.MapPost("/echo", async (IMediator mediator) => (await mediator.SendAsync(new Echo())).GetValueOrThrow());
        MapControl(app);
        app.MapGet("/requests", () => $"{Interlocked.Read(ref _requests)} {Environment.CpuUsage.TotalTime.TotalMilliseconds:0}");
    }

    private static void MapControl(WebApplication app)
    {
        app.MapPost("/drain", async (IClusterControl control, IClusterCoordinator cluster) =>
            (await control.DrainNodeAsync(cluster.NodeId)).GetValueOrThrow());
        app.MapPost("/resume", async (IClusterControl control, IClusterCoordinator cluster) =>
            (await control.ResumeNodeAsync(cluster.NodeId)).GetValueOrThrow());
    }

    private static void AddTask(IServiceCollection services, int keys) =>
        services.AddSingletonTasks<Feed>(Enumerable.Range(1, keys).Select(number => $"key{number}"));
}

/// <summary>Commits when it starts, and once more after its cancellation, like a task that ignores its token.</summary>
internal sealed class Feed(Diary diary, IMediator mediator, IConfiguration configuration, IClusterCoordinator cluster)
    : IKeyedTask
{
    public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        string name = $"{key}@{cluster.NodeId}";
        if (configuration.GetValue<bool>("LacksPassword"))
            throw new InvalidOperationException("The password is missing.");
        (await CommitAsync(key)).GetValueOrThrow();
        diary.Write("began", name, fencingToken.Value);
        await new TaskCompletionSource().Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        diary.Write("cancelled", name, fencingToken.Value);
        if (configuration.GetValue<bool>("CommitsLate"))
            diary.Write((await CommitAsync(key)).Error?.Code ?? "committed", name, fencingToken.Value);
    }

    private async Task<CatgaResult<Unit>> CommitAsync(string key) =>
        configuration.GetValue<bool>("HasStore") ? await mediator.SendAsync(new PutQuote(key))
        : configuration["Database"] is not null ? await mediator.SendAsync(new SaveQuote(key))
        : CatgaResult.Success();
}

public sealed record Echo : ICommand;

[ForwardToLeader]
internal sealed class EchoHandler : IRequestHandler<Echo>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Echo request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}

public sealed record PutQuote(string Key) : ICommand;

public sealed record SaveQuote(string Key) : ICommand;

[ForwardToLeader]
[Transactional]
internal sealed class PutQuoteHandler(IServiceProvider services) : IRequestHandler<PutQuote>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PutQuote request, CancellationToken cancellationToken)
    {
        services.GetRequiredService<IStoreTransaction>().Put($"quote/{request.Key}", request.Key);
        return new(CatgaResult.Success());
    }
}

[Transactional]
internal sealed class SaveQuoteHandler(IServiceProvider services) : IRequestHandler<SaveQuote>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SaveQuote request, CancellationToken cancellationToken)
    {
        LedgerContext database = services.GetRequiredService<LedgerContext>();
        database.Entries.Add(new Entry { Text = request.Key, Term = 0 });
        await database.SaveChangesAsync(cancellationToken);
        return CatgaResult.Success();
    }
}
