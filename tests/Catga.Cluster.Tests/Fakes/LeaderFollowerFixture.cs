using Microsoft.AspNetCore.Builder;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>A leader and a follower.</summary>
internal sealed class LeaderFollowerFixture : IAsyncDisposable
{
    internal const long Term = 5;

    private LeaderFollowerFixture(HttpNodeWithFakeRaft leader, HttpNodeWithFakeRaft follower) => (Leader, Follower) = (leader, follower);

    internal HttpNodeWithFakeRaft Leader { get; private set; }

    internal HttpNodeWithFakeRaft Follower { get; }

    internal string LeaderEndpoint => Leader.Endpoint;

    /// <summary>Limits the number of attempts, not their duration, for tests in which no attempt can succeed.</summary>
    internal static void Impatient(WebApplicationBuilder builder) =>
        builder.Configuration["Cluster:Forwarding:MaxRetries"] = "2";

    internal static async Task<LeaderFollowerFixture> StartAsync(Action<WebApplicationBuilder>? configure = null)
    {
        string[] endpoints = FreePortFinder.Endpoints(2);
        LeaderFollowerFixture nodes = new(
            await HttpNodeWithFakeRaft.StartAsync(endpoints[0], configure), await HttpNodeWithFakeRaft.StartAsync(endpoints[1], configure));
        nodes.Leader.Host.Leads(Term);
        nodes.Follower.Host.Follows(endpoints[0], Term);
        return nodes;
    }

    /// <summary>Stops the leader, and starts another process at the same address.</summary>
    internal async Task RestartLeaderAsync(long term)
    {
        string endpoint = LeaderEndpoint;
        await Leader.DisposeAsync();
        Leader = await HttpNodeWithFakeRaft.StartAsync(endpoint);
        Leader.Host.Leads(term);
        Follower.Host.Follows(endpoint, term);
    }

    public async ValueTask DisposeAsync()
    {
        await Follower.DisposeAsync();
        await Leader.DisposeAsync();
    }
}
