using System.Net;
using Catga.TestKit.Waiting;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>The part of the engines' contract that needs a process of its own: a process that is paused.</summary>
[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class LeaderPauseTests
{
    private const int Waiting = 16;

    [Theory]
    [InlineData("dotnext")]
    [InlineData("raft", Explicit = true)] // The tests of the order system pause a leader of the embedded Raft too.
    public async Task A_paused_leader_rejects_commands_as_soon_as_it_resumes(string engine)
    {
        await using ExampleProcessCluster cluster = await ExampleProcessCluster.StartAsync(engine);
        for (int round = 0; round < IterationCount.Of(brief: 1, extended: 2, soak: 20); round++)
        {
            ExampleNodeProcess old = await cluster.LeaderAsync();
            old.Pause();
            await cluster.LeaderAsync(besides: old);
            int printed = cluster.ReadPrinted().Length;

            // These requests wait in the leader's sockets, and are the first thing that it sees when it resumes.
            Task<HttpStatusCode?>[] commands = [.. Enumerable.Range(0, Waiting).Select(_ => old.PostAsync("/roll"))];
            old.Resume();

            Assert.DoesNotContain(HttpStatusCode.OK, await Task.WhenAll(commands));
            Assert.DoesNotContain($"new roll by {old.Name}", cluster.ReadPrinted().Skip(printed));
        }
    }
}
