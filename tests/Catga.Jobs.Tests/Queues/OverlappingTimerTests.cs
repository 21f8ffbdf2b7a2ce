using System.Collections.Concurrent;
using Catga.Jobs.Execution;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

/// <summary>A handler without a transaction sets its next timer first, and then calls a partner that hangs.</summary>
/// <remarks>On SQLite, a late heartbeat cancels no run, so the clock can advance at any speed.</remarks>
public sealed class OverlappingTimerTests(DatabaseServersFixture servers)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(20);

    private readonly ConcurrentQueue<Call> _partnerCalls = [];

    private static CancellationToken TestToken => TwoReplicaTestApplication.TestToken;

    [Fact]
    public async Task A_warning_names_the_command_whose_runs_pile_up_and_a_cancellation_warns_of_them()
    {
        await using TwoReplicaTestApplication site = await StartAsync();
        await FireAsync(site, times: 9);
        Assert.DoesNotContain("pile up", site.Log, StringComparison.Ordinal);

        await FireAsync(site, times: 1);

        Assert.Contains("CATGA7612: Timer runs of WorkNode.Mail pile up", site.Log, StringComparison.Ordinal);
        (await site.Jobs.CancelTimerAsync("feed/7", "poll", TestToken)).GetValueOrThrow();
        Assert.Contains("CATGA7608", site.Log, StringComparison.Ordinal);
        site.Gate.SetResult();
        await site.RunUntilIdleAsync();
        Assert.Contains("CATGA7612: A run of WorkNode.Mail is retried", site.Log, StringComparison.Ordinal);
        await WaitForHandlersAsync(site);
    }

    private static Task WaitForHandlersAsync(TwoReplicaTestApplication site) => site.AdvanceUntilAsync(
        "the end of the attempts", () => Task.FromResult(site.Replicas[0].GetRequiredService<ActiveRuns>().All.Count == 0));

    private static async Task SetAsync(TwoReplicaTestApplication site, IJobScheduler jobs) =>
        (await jobs.SetTimerAsync("feed/7", "poll", new Mail("poll"), site.Clock.GetUtcNow() + Period, TestToken)).GetValueOrThrow();

    // The test starts each firing, so that none begins while it waits for something else.
    private async Task FireAsync(TwoReplicaTestApplication site, int times)
    {
        for (int firing = 0; firing < times; firing++)
        {
            int before = _partnerCalls.Count;
            JobRun next = Assert.Single(await site.FindAsync(new RunSearch { State = JobRunState.Waiting }));
            (await site.Jobs.StartRunAsync(next.Id, TestToken)).GetValueOrThrow();
            await site.AdvanceUntilAsync("the call", () => Task.FromResult(_partnerCalls.Count > before));
            site.Clock.Advance(TimeSpan.FromSeconds(6));
        }
    }

    private async Task<TwoReplicaTestApplication> StartAsync()
    {
        TwoReplicaTestApplication site = new(servers, StoreKind.Sqlite);
        site.Act = async call =>
        {
            if (call.Text != "poll")
                return;

            await SetAsync(site, call.Services.GetRequiredService<IJobScheduler>());
            _partnerCalls.Enqueue(call);
            await site.Gate.Task.WaitAsync(call.Cancelled);
            call.Error = CatgaError.Unavailable("The partner is down.");
        };
        await site.StartAsync(replicas: 1);
        await SetAsync(site, site.Jobs);
        return site;
    }
}
