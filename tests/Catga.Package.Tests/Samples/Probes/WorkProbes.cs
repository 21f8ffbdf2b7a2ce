using System.Collections.Concurrent;
using Catga;
using Catga.Behaviors;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Outbox;
using Catga.Store;

namespace Probes;

/// <summary>Retries, cancellation, keys, events and runs.</summary>
internal static class WorkProbes
{
    public static async Task RunAsync(ProbeRunner runner)
    {
        await runner.WriteAsync("a retry around the transaction", key => new Charge(key));
        await runner.WriteAsync("a retry inside the transaction", key => new Refund(key));
        await runner.RunAsync("a repeated ID", async (node, key) =>
        {
            Count count = new(Guid.NewGuid(), key);
            IMediator mediator = node.GetRequiredService<IMediator>();
            return $"{ProbeRunner.Describe(await mediator.SendAsync(count))} {ProbeRunner.Describe(await mediator.SendAsync(count))}";
        });
        await runner.RunAsync("a reused ID", async (node, key) =>
        {
            Count count = new(Guid.NewGuid(), key);
            IMediator mediator = node.GetRequiredService<IMediator>();
            _ = await mediator.SendAsync(count);
            return ProbeRunner.Describe(await mediator.SendAsync(count with { Key = $"{key} again" }));
        });
        await runner.RunAsync("a canceled command", async (node, key) =>
        {
            _ = await node.GetRequiredService<IMediator>().SendAsync(new Count(Guid.NewGuid(), key), new(canceled: true));
            return "ran";
        });
        await runner.WriteAsync("a handler with another token", key => new Import(key));
        await runner.RunAsync("commands with one key", async (node, key) =>
        {
            IMediator mediator = node.GetRequiredService<IMediator>();
            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => mediator.SendAsync(new Restock(key)).AsTask()));
            return $"{await ProbeRunner.ReadAsync<int>(node, key)}";
        });
        await runner.RunAsync("an event with a public field", async (node, key) =>
        {
            (await node.GetRequiredService<IMediator>().SendAsync(new Ship(key))).GetValueOrThrow();
            return $"{await ShippedHandler.WeightOf(key).Task}";
        });
        await runner.RunAsync("the result of a run", (node, key) => EnqueueAsync(node, new Weigh { Grams = 70 }));
        await runner.RunAsync("an invalid run", (node, key) => EnqueueAsync(node, new Weigh { Limit = -1 }));
        await runner.RunAsync("a batch", (node, key) => RunBatchAsync(node.GetRequiredService<IJobScheduler>()));
    }

    private static async Task<string> RunBatchAsync(IJobScheduler jobs)
    {
        Weigh[] items = [new() { Grams = 1 }, new() { Grams = 2 }, new() { Limit = -1 }];
        Guid id = (await jobs.EnqueueBatchAsync(items, then: new Weigh { Grams = 70 })).GetValueOrThrow();
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        RunBatchStatus batch;
        while ((batch = (await jobs.GetBatchAsync(id)).GetValueOrThrow()).FinalRunId is null)
            await timer.WaitForNextTickAsync();

        Account result = (await jobs.WaitForResultAsync<Account>(batch.FinalRunId.Value)).GetValueOrThrow();
        return $"{batch.Succeeded} succeeded, {batch.Failed} failed, then {result.Balance}";
    }

    private static async Task<string> EnqueueAsync(IServiceProvider node, Weigh command)
    {
        IJobScheduler jobs = node.GetRequiredService<IJobScheduler>();
        CatgaResult<Guid> run = await jobs.EnqueueAsync(command, Guid.NewGuid());
        return run.Error?.Code ?? ProbeRunner.Describe(await jobs.WaitForResultAsync<Account>(run.Value));
    }
}

internal sealed record Charge(string Key) : ICommand<int>;

internal sealed record Refund(string Key) : ICommand<int>;

internal static class FailingOnce
{
    private static readonly ConcurrentDictionary<string, bool> HasFailed = new();

    public static ValueTask<CatgaResult<int>> Increment(IStoreTransaction store, string key)
    {
        store.Put(key, store.Get<int>(key) + 1);
        return HasFailed.TryAdd(key, true) ? new(CatgaError.Unavailable("The bank is busy.")) : new(0);
    }
}

[ForwardToLeader]
[Retry]
[Transactional]
internal sealed class ChargeHandler(IStoreTransaction store) : IRequestHandler<Charge, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Charge request, CancellationToken cancellationToken) =>
        FailingOnce.Increment(store, request.Key);
}

[ForwardToLeader]
[Transactional]
[PipelineBehavior(typeof(SecondAttemptBehavior<,>), Order = BehaviorOrder.Transaction + 1)]
internal sealed class RefundHandler(IStoreTransaction store) : IRequestHandler<Refund, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Refund request, CancellationToken cancellationToken) =>
        FailingOnce.Increment(store, request.Key);
}

internal sealed class SecondAttemptBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        await next.InvokeAsync(request, cancellationToken) is { IsSuccess: true } first
            ? first
            : await next.InvokeAsync(request, cancellationToken);
}

internal sealed record Count(Guid MessageId, string Key) : ICommand<int>, IIdentified;

[ForwardToLeader]
[Transactional]
[HandledOnce]
internal sealed class CountHandler(IStoreTransaction store) : IRequestHandler<Count, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Count request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int count = store.Get<int>(request.Key) + 1;
        store.Put(request.Key, count);
        return new(count);
    }
}

internal sealed record Import(string Key) : ICommand<int>;

[ForwardToLeader]
[Transactional]
internal sealed class ImportHandler(IStoreTransaction store, IHostApplicationLifetime lifetime) : IRequestHandler<Import, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(Import request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        CancellationToken stopping = lifetime.ApplicationStopping;
        for (int row = 1; row <= 10 && !stopping.IsCancellationRequested; row++)
            store.Put(request.Key, row);
        return 0;
    }
}

internal sealed record Restock(string Key) : ICommand<int>;

[ForwardToLeader]
[OneAtATime(nameof(Restock.Key))]
[Transactional]
internal sealed class RestockHandler(IStoreTransaction store) : IRequestHandler<Restock, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(Restock request, CancellationToken cancellationToken)
    {
        int stock = store.Get<int>(request.Key);
        await Task.Yield();
        store.Put(request.Key, stock + 1);
        return stock;
    }
}

internal sealed record Ship(string Key) : ICommand<int>;

internal sealed record Shipped(string Key) : INotification
{
    public int Grams;
}

[ForwardToLeader]
[Transactional]
[UsesOutbox]
internal sealed class ShipHandler(IOutbox outbox) : IRequestHandler<Ship, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Ship request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Shipped(request.Key) { Grams = 70 });
        return new(0);
    }
}

internal sealed class ShippedHandler : INotificationHandler<Shipped>
{
    private static readonly ConcurrentDictionary<string, TaskCompletionSource<int>> Weights = new();

    public static TaskCompletionSource<int> WeightOf(string key) =>
        Weights.GetOrAdd(key, static _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    public ValueTask HandleAsync(Shipped notification, CancellationToken cancellationToken)
    {
        WeightOf(notification.Key).TrySetResult(notification.Grams);
        return default;
    }
}

internal sealed class Weigh : ICommand<Account>
{
    public int Grams;

    [System.ComponentModel.DataAnnotations.Range(0, 100)]
    public int Limit { get; set; }
}

[Validated]
[Background(KeepsResult = true)]
internal sealed class WeighHandler : IRequestHandler<Weigh, Account>
{
    public ValueTask<CatgaResult<Account>> HandleAsync(Weigh request, CancellationToken cancellationToken) =>
        new(new Account { Balance = request.Grams, Owner = "Ada" });
}
