using Catga.Cluster.Database.Tests.Notes;
using Catga.TestKit.Databases;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Contract;

public sealed class ReplicaDiscoveryTests(DatabaseServersFixture servers)
{
    [Fact]
    public async Task Replicas_find_each_other_in_the_database_and_send_messages_to_all()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(DatabaseKind.Sqlite, connection);
        await replicas.LeaderAsync();

        foreach (WebApplication node in replicas.Nodes)
        {
            IReadOnlyList<NodeAnswer<string>> answers = await node.Services.GetRequiredService<IClusterMessenger>()
                .SendToAllAsync(new GetName(), TestContext.Current.CancellationToken);

            Assert.Equal(
                replicas.Nodes.Select(each => InProcessReplicaCluster.CoordinatorOf(each).NodeId).Order(),
                answers.Select(answer => answer.Result.Value!).Order());
        }
    }
}

/// <summary>Asks a node for its name.</summary>
public sealed record GetName : IQuery<string>;

internal sealed class GetNameHandler(IClusterCoordinator coordinator) : IRequestHandler<GetName, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(GetName request, CancellationToken cancellationToken) =>
        new(coordinator.NodeId);
}
