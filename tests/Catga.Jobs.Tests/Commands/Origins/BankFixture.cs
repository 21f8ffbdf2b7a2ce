using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>The applications that tests share sequentially. Each starts on first use.</summary>
public sealed class BankFixture : IAsyncDisposable
{
    private readonly Dictionary<(SetUp, Registration), BankTestApplication> _started = [];

    internal async Task<OriginTestCase> OpenAsync(SetUp setUp, MessageOrigin origin, Rule rule, Registration registration = Registration.Service)
    {
        if (!_started.TryGetValue((setUp, registration), out BankTestApplication? bank))
            _started[(setUp, registration)] = bank = await BankTestApplication.StartAsync(setUp, registration, WaitForFirstAttempt);
        return await OriginTestCase.OpenAsync(bank, origin, rule, ownsBank: false);
    }

    /// <summary>Starts a separate application for a test that kills a node or advances the clock by minutes.</summary>
    internal static async Task<OriginTestCase> OpenOwnAsync(SetUp setUp, MessageOrigin origin, Rule rule, Registration registration) =>
        await OriginTestCase.OpenAsync(await BankTestApplication.StartAsync(setUp, registration), origin, rule, ownsBank: true);

    public async ValueTask DisposeAsync()
    {
        foreach (BankTestApplication bank in _started.Values)
            await bank.DisposeAsync();
    }

    // If a follower's attempt times out just as the handler fails, the follower misses the error and the handler runs again.
    private static void WaitForFirstAttempt(IServiceCollection services) =>
        services.PostConfigure<RaftClusterConfiguration>(cluster => cluster.Forwarding.AttemptTimeout = BankTestApplication.ForwardingTimeout);
}

/// <summary>The tests that share the applications of <see cref="Registration.Service"/>.</summary>
[CollectionDefinition]
public sealed class SharedBanks : ICollectionFixture<BankFixture>;
