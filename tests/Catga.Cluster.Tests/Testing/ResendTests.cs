using System.Collections.Concurrent;
using Catga.Cluster.DependencyInjection;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

/// <summary>A client resends a command with its ID. The handler has no transaction.</summary>
public sealed class ResendTests
{
    private readonly ConcurrentQueue<Pay> _payments = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_outcome_stays_unknown_after_a_crash_of_the_leader(bool senderLeadsNext)
    {
        await using TestCluster cluster = await StartAsync();
        TestNode sender = cluster.Followers[0];
        Pay payment = new(Guid.NewGuid());
        cluster.KillLeaderBeforeReplyTo<Pay>();
        CatgaResult<int> first = await sender.SendAsync(payment);
        cluster.Elect(cluster.Nodes.First(node => node == sender == senderLeadsNext));

        CatgaResult<int> second = await sender.SendAsync(payment);

        Assert.Equal((ClusterErrorCodes.OutcomeUnknown, ClusterErrorCodes.OutcomeUnknown), (first.Error?.Code, second.Error?.Code));
        Assert.Single(_payments);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    public async Task An_id_pays_once_whichever_nodes_send_it(int first, int second)
    {
        await using TestCluster cluster = await StartAsync();
        Pay payment = new(Guid.NewGuid());

        Assert.Equal(1, (await cluster.Nodes[first].SendAsync(payment)).GetValueOrThrow());
        Assert.Equal(1, (await cluster.Nodes[second].SendAsync(payment)).GetValueOrThrow());
        Assert.Equal(ClusterErrorCodes.IdReused, (await cluster.Nodes[second].SendAsync(payment with { Failures = 1 })).Error?.Code);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_retry_runs_after_a_transient_failure(int node)
    {
        await using TestCluster cluster = await StartAsync();
        Pay payment = new(Guid.NewGuid(), Failures: 1);

        Assert.Equal(CatgaErrorCodes.Unavailable, (await cluster.Nodes[node].SendAsync(payment)).Error?.Code);
        Assert.Equal(2, (await cluster.Nodes[node].SendAsync(payment)).GetValueOrThrow());
        Assert.Equal(2, (await cluster.Nodes[node].SendAsync(payment)).GetValueOrThrow());
    }

    private Task<TestCluster> StartAsync() => TestCluster.StartAsync(
        services => services.AddCatga().AddSingleton(_payments).AddRequestHandler<Pay, int, PayHandler>().AddForwardToLeaderBehavior<Pay, int>(),
        cancellationToken: TestContext.Current.CancellationToken);

    internal sealed record Pay(Guid MessageId, int Failures = 0) : ICommand<int>, IIdentified;

    [NotRegistered]
    private sealed class PayHandler(ConcurrentQueue<Pay> payments) : IRequestHandler<Pay, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(Pay request, CancellationToken cancellationToken)
        {
            payments.Enqueue(request);
            return payments.Count <= request.Failures ? new(CatgaError.Unavailable("The bank is closed.")) : new(payments.Count);
        }
    }
}
