using System.Net;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>The part of the engines' contract that needs a process of its own: a process that is paused.</summary>
[Trait("Kind", "RealTime")]
public sealed class LeaderPauseTests
{
    private const int Waiting = 16;

    [Fact]
    [Trait("Suite", "Scenario")]
    public async Task A_paused_leader_rejects_commands_as_soon_as_it_resumes()
    {
        await using ExampleProcessCluster cluster = await ExampleProcessCluster.StartAsync();
        ExampleNodeProcess old = await cluster.LeaderAsync();
        old.Pause();
        await cluster.LeaderAsync(except: old);
        int printed = cluster.ReadPrinted().Length;

        // These requests wait in the leader's sockets, and are the first thing that it sees when it resumes.
        Task<HttpStatusCode?>[] commands = [.. Enumerable.Range(0, Waiting).Select(_ => old.SendAsync("/roll"))];
        old.Resume();

        Assert.DoesNotContain(HttpStatusCode.OK, await Task.WhenAll(commands));
        Assert.DoesNotContain($"new roll by {old.Name}", cluster.ReadPrinted().Skip(printed));
    }
}
