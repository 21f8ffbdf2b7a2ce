using Catga.TestKit.Databases;
using TeamTasks.Tests.Nodes;

namespace TeamTasks.Tests.Http;

/// <summary>The rules on one node, which runs with PostgreSQL and without any settings of a cluster.</summary>
[Trait("Suite", "Full")]
public sealed class SingleNodeHttpApiTests(SingleNode fixture) : HttpApiContract, IClassFixture<SingleNode>
{
    private protected override TaskNode Node => fixture.Node;
}

/// <summary>A node with PostgreSQL. Without a server, the tests are skipped.</summary>
public sealed class SingleNode(TestServers servers) : IAsyncLifetime
{
    private TaskCluster? _cluster;

    internal TaskNode Node
    {
        get
        {
            _ = servers.Postgres; // Skips the test if there is no server.
            return _cluster!.Nodes[0];
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (TestServers.HasPostgres)
            _cluster = await TaskCluster.StartAsync(1, DatabaseKind.Postgres, servers);
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;
}
