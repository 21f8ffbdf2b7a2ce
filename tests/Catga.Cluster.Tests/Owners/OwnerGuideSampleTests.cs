using System.Net.WebSockets;
using Catga.Cluster.DependencyInjection;
using Catga.Inbox;
using Catga.Store;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Owners;

/// <summary>The samples of docs/guides/cluster-owners.md that need no database.</summary>
public sealed class OwnerGuideSampleTests
{
    [Fact]
    public async Task A_command_reaches_a_charger_on_another_node_until_that_node_is_killed()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(AddChargers);
        (TestNode owner, TestNode sender) = (cluster.Followers[0], cluster.Followers[1]);
        FakeCharger charger = new();
        await owner.Services.GetRequiredService<IKeyClaims<Charger>>().ClaimAsync("c1", charger);

        CatgaResult<Unit> online = await sender.SendAsync(new Unlock("c1", Guid.NewGuid()));
        cluster.Kill(owner);
        CatgaResult<Unit> offline = await sender.SendAsync(new Unlock("c1", Guid.NewGuid()));

        Assert.True(online.IsSuccess);
        Assert.Equal(ClusterErrorCodes.NoOwner, offline.Error?.Code);
        Assert.Equal(1, charger.Unlocks);
    }

    [Fact]
    public async Task A_duplicate_reaches_the_next_owner_but_is_recorded_once()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(AddChargers);
        Unlock command = new("c1", Guid.NewGuid());
        FakeCharger charger = new();

        foreach (TestNode owner in cluster.Followers)
        {
            await owner.Services.GetRequiredService<IKeyClaims<Charger>>().ClaimAsync("c1", charger);
            (await cluster.Leader.SendAsync(command)).GetValueOrThrow();
        }

        Assert.Equal(2, charger.Unlocks);
        IReplicatedStore store = cluster.Leader.Services.GetRequiredService<IReplicatedStore>();
        Assert.Equal(1, (await store.TransactAsync<int>(static (entries, _) => new(entries.Get<int>("unlocks/c1")))).Value);
    }

    // The handlers are registered manually, because otherwise every cluster in this project would need the claims.
    private static void AddChargers(IServiceCollection services) => services
        .AddCatga().AddReplicatedStore().AddKeyClaims<Charger>()
        .AddRequestHandler<Unlock, Unit, UnlockHandler>()
        .AddPipelineBehavior<Unlock, Unit, ForwardToOwnerBehavior<Unlock, Unit>>(BehaviorOrder.ForwardToOwner)
        .AddRequestHandler<RecordUnlock, Unit, RecordUnlockHandler>()
        .AddPipelineBehavior<RecordUnlock, Unit, ForwardToLeaderBehavior<RecordUnlock, Unit>>(BehaviorOrder.Forward)
        .AddPipelineBehavior<RecordUnlock, Unit, TransactionalBehavior<RecordUnlock, Unit>>(BehaviorOrder.Transaction)
        .AddPipelineBehavior<RecordUnlock, Unit, InboxBehavior<RecordUnlock, Unit>>(BehaviorOrder.Inbox);

    internal abstract class Charger
    {
        public abstract Task UnlockAsync(CancellationToken cancellationToken);
    }

    private sealed class FakeCharger : Charger
    {
        public int Unlocks { get; private set; }

        public override Task UnlockAsync(CancellationToken cancellationToken) => Task.FromResult(++Unlocks);
    }

    internal sealed record Unlock(string ChargerId, Guid MessageId) : ICommand, IIdentified;

    [NotRegistered]
    [ForwardToOwner<Charger>(nameof(Unlock.ChargerId))]
    [NotTransactional]
    [NotHandledOnce]
    internal sealed class UnlockHandler(IOwnedKey<Charger> charger, IMediator mediator) : IRequestHandler<Unlock>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Unlock request, CancellationToken cancellationToken)
        {
            try
            {
                await charger.State.UnlockAsync(cancellationToken);
            }
            catch (WebSocketException)
            {
                return ClusterErrors.OutcomeUnknown(request.MessageId, "The charger has disconnected.");
            }

            return await mediator.SendAsync(new RecordUnlock(request.ChargerId, request.MessageId), cancellationToken);
        }
    }

    internal sealed record RecordUnlock(string ChargerId, Guid MessageId) : ICommand, IIdentified;

    [NotRegistered]
    internal sealed class RecordUnlockHandler(IStoreTransaction store) : IRequestHandler<RecordUnlock>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(RecordUnlock request, CancellationToken cancellationToken)
        {
            string key = $"unlocks/{request.ChargerId}";
            store.Put(key, store.Get<int>(key) + 1);
            return new(CatgaResult.Success());
        }
    }
}
