using System.Data.Common;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore.Diagnostics;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

[Trait("Suite", "Full")]
public sealed class ConcurrentBatchDeadlockTests(DatabaseServersFixture servers)
{
    [Fact]
    public async Task Two_batches_that_deadlock_on_a_shared_id_both_succeed()
    {
        ProbeReordering probes = new();
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, StoreKind.MariaDb)
        {
            Configure = static (_, jobs) => jobs.AddQueue("mails", 0),
            More = services => services.ConfigureDbContext<WorkContext>(options => options.AddInterceptors(probes)),
        }.StartAsync(replicas: 1);
        Guid[] ids = [.. Enumerable.Range(0, 2).Select(_ => Guid.NewGuid()).Order()];

        Task<CatgaError?> first = EnqueueAsync(ids[1..]);
        await probes.IsHeld.Task.InTimeAsync();
        Task<CatgaError?> second = EnqueueAsync(ids);

        Assert.Equal((null, null), (await first.InTimeAsync(), await second.InTimeAsync()));
        Assert.Equal(ids, (await site.FindAsync(new RunSearch())).Select(run => run.Id).Order());

        async Task<CatgaError?> EnqueueAsync(Guid[] own) =>
            (await site.Jobs.EnqueueManyAsync(own.Select(id => new Mail($"{id}")), own, TwoReplicaTestApplication.TestToken)).Error;
    }

    /// <summary>Holds the first call, which has locked its run, until the second one has inserted its probe rows.</summary>
    private sealed class ProbeReordering : DbCommandInterceptor
    {
        private readonly TaskCompletionSource _overtaken = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource IsHeld { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            if (InsertsProbes(command) && IsHeld.TrySetResult())
                await _overtaken.Task.WaitAsync(cancellationToken);
            return result;
        }

        public override ValueTask<DbDataReader> ReaderExecutedAsync(
            DbCommand command, CommandExecutedEventData eventData, DbDataReader result, CancellationToken cancellationToken = default)
        {
            if (InsertsProbes(command))
                _overtaken.TrySetResult();
            return new(result);
        }

        private static bool InsertsProbes(DbCommand command) =>
            command.CommandText.Contains("INSERT INTO `CatgaJobRuns`", StringComparison.Ordinal);
    }
}
