using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>The applications that tests share, one after the other. Each starts when it is first used.</summary>
public sealed class Banks : IAsyncDisposable
{
    private readonly Dictionary<(SetUp, Edition), Bank> _started = [];

    internal async Task<Cell> OpenAsync(SetUp setUp, Origin origin, Rule rule, Edition edition = Edition.Service)
    {
        if (!_started.TryGetValue((setUp, edition), out Bank? bank))
            _started[(setUp, edition)] = bank = await Bank.StartAsync(setUp, edition, WaitForFirstAttempt);
        return await Cell.OpenAsync(bank, origin, rule, ownsBank: false);
    }

    /// <summary>Starts an application for a test that kills a node, or skips minutes.</summary>
    internal static async Task<Cell> OpenOwnAsync(SetUp setUp, Origin origin, Rule rule, Edition edition) =>
        await Cell.OpenAsync(await Bank.StartAsync(setUp, edition), origin, rule, ownsBank: true);

    public async ValueTask DisposeAsync()
    {
        foreach (Bank bank in _started.Values)
            await bank.DisposeAsync();
    }

    // If a follower gives up an attempt just as its handler fails, it misses the error and the handler runs again.
    private static void WaitForFirstAttempt(IServiceCollection services) =>
        services.PostConfigure<RaftClusterConfiguration>(cluster => cluster.Forwarding.AttemptTimeout = Bank.ForwardingTimeout);
}

/// <summary>The tests that share the applications of <see cref="Edition.Service"/>.</summary>
[CollectionDefinition]
public sealed class SharedBanks : ICollectionFixture<Banks>;
