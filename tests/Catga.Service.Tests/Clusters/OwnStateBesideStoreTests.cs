using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.Service.Tests.Shop;

namespace Catga.Service.Tests.Clusters;

public sealed class OwnStateBesideStoreTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_own_replicated_state_beside_the_store_fails_the_startup(bool isFirst)
    {
        await using TestService service = new()
        {
            Register = services => _ = isFirst
                ? services.AddSingleton<IReplicatedState, OwnState>().AddWork().WithReplicatedStore()
                : services.AddWork().WithReplicatedStore().AddSingleton<IReplicatedState, OwnState>(),
        };

        Assert.Contains("CATGA7945", await service.FailToStartAsync());
    }

    internal sealed class OwnState : IReplicatedState
    {
        public object? Apply(LogIndex index, ReadOnlyMemory<byte> command) => throw new NotSupportedException();

        public IStateSnapshot TakeSnapshot() => throw new NotSupportedException();

        public void Restore(Stream content) => throw new NotSupportedException();
    }
}
