using Catga.Raft.Hosting;
using Catga.Store;
using Catga.Store.Machine;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Store;

/// <summary>A store with a log that the test controls.</summary>
internal sealed class TestStore : IDisposable
{
    internal TestStore(
        TimeProvider? clock = null, Action<StoreOptions>? configure = null, Action<IServiceCollection>? more = null)
    {
        Log = new FakeReplicatedLog(Machine);
        ServiceCollection services = [];
        services.AddSingleton(clock ?? Clock).AddSingleton(Machine).AddSingleton<IRaftHost>(Log);
        services.AddReplicatedStore().Configure(configure ?? (_ => { }));
        more?.Invoke(services);
        Services = services.BuildServiceProvider(validateScopes: true);
    }

    internal FakeTimeProvider Clock { get; } = new();

    internal StoreStateMachine Machine { get; } = new StoreStateMachine();

    internal FakeReplicatedLog Log { get; }

    internal ServiceProvider Services { get; }

    internal IReplicatedStore Store => Get<IReplicatedStore>();

    internal static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => Services.Dispose();

    internal T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();

    /// <summary>Runs a transaction.</summary>
    internal async Task<CatgaResult<Unit>> Transact(Action<IStoreTransaction> work) =>
        await Store.TransactAsync<Unit>(
            (transaction, _) =>
            {
                work(transaction);
                return ValueTask.FromResult(CatgaResult.Success());
            },
            TestToken);

    /// <summary>Reads a value from the data of this node.</summary>
    internal async Task<string?> Read(string key) =>
        (await Store.ReadAsync(ReadConsistency.Local, TestToken)).Value.Get<string>(key);

    /// <summary>Advances the clock until a task has completed.</summary>
    internal async Task<T> PassAsync<T>(ValueTask<T> waiting)
    {
        Task<T> task = waiting.AsTask();
        await Poll.AdvanceUntilAsync(Clock.Advance, TimeSpan.FromMilliseconds(25), () => task.IsCompleted);
        return await task;
    }

    internal static byte[] SnapshotOf(StoreStateMachine machine)
    {
        using MemoryStream stream = new();
        using IStateSnapshot snapshot = machine.TakeSnapshot();
        snapshot.WriteTo(stream);
        return stream.ToArray();
    }
}
