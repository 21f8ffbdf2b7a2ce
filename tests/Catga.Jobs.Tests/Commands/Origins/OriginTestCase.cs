using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;
using Xunit.Sdk;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>A test case for one origin and one rule. It has its own account and IDs, so that cases can share an application.</summary>
internal sealed class OriginTestCase : IAsyncDisposable
{
    private readonly Rule _rule;
    private readonly bool _ownsBank;
    private readonly OriginCommandSender _sender;
    private readonly List<KeyClaim> _claims = [];

    private OriginTestCase(BankTestApplication bank, MessageOrigin origin, Rule rule, bool ownsBank)
    {
        (Bank, Origin, _rule, _ownsBank, Account) = (bank, origin, rule, ownsBank, bank.Accounts.Open());
        _sender = new(bank, origin, Account);
    }

    internal BankTestApplication Bank { get; }

    internal MessageOrigin Origin { get; }

    internal ScriptedTestAccount Account { get; }

    /// <summary>The expected behavior, as the cell in docs/reference/origins.md describes it.</summary>
    internal string Expected => OriginsDocumentReader.Find(Origin, _rule);

    /// <summary>The command that <see cref="SendAsync"/> sends by default.</summary>
    internal Order Order { get; set; } = new();

    internal static async Task<OriginTestCase> OpenAsync(BankTestApplication bank, MessageOrigin origin, Rule rule, bool ownsBank)
    {
        OriginTestCase cell = new(bank, origin, rule, ownsBank);

        // Earlier cases may have changed the leader, and the owner must be neither the leader nor the sender.
        if (origin == MessageOrigin.SendToOwner)
            await cell.ClaimAsync(bank.Cluster.Followers[0], cell.Account.Name);
        return cell;
    }

    /// <summary>Sends a command, and waits for the end of its first attempt.</summary>
    internal Task<FirstAttemptOutcome> SendAsync(Order? order = null) => Task.Run(() => _sender.SendAsync(order ?? Order)).InTimeAsync();

    /// <summary>Sends the command, and returns when its handler is waiting.</summary>
    internal async Task<Task<FirstAttemptOutcome>> BeginAsync(int waitingCalls = 1)
    {
        Account.WaitingCalls = waitingCalls;
        TaskCompletionSource stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<FirstAttemptOutcome> sending = SendAsync(Order with { WhenStored = stored.SetResult });

        // A handler can begin before the call that stores its run or event has returned. A test must not interrupt that call.
        Task begun = Origin.IsRun() || Origin == MessageOrigin.OutboxEvent ? Task.WhenAll(Account.Begun, stored.Task) : Account.Begun;
        if (await Task.WhenAny(begun, sending) == sending)
            Assert.Fail($"The handler did not begin: {await sending}");
        return sending;
    }

    /// <inheritdoc cref="OriginCommandSender.StopAsync"/>
    internal Task StopAsync() => _sender.StopAsync();

    internal Task<int[]> ReadAmountsAsync() => Bank.ReadAmountsAsync(Account);

    internal async Task<KeyClaim> ClaimAsync(TestNode node, string key)
    {
        KeyClaim claim = await node.Services.GetRequiredService<IKeyClaims<Vault>>()
            .ClaimAsync(key, new(), TestContext.Current.CancellationToken).InTimeAsync();
        _claims.Add(claim);
        return claim;
    }

    /// <summary>Creates the test failure for a cell whose text the test does not recognize.</summary>
    internal FailException Unchecked() => FailException.ForFailure($"No test checks \"{Expected}\" for {Origin} and {_rule}.");

    public async ValueTask DisposeAsync()
    {
        Account.LetEnd();
        if (_ownsBank)
        {
            await Bank.DisposeAsync();
            return;
        }

        await _sender.CleanUpAsync();
        foreach (KeyClaim claim in _claims)
            await claim.DisposeAsync();
    }
}

/// <summary>A deposit as a test describes it, for any origin.</summary>
internal sealed record Order
{
    /// <summary>The message ID, the idempotency key and the run ID, for the origins that have them.</summary>
    internal Guid Id { get; init; } = Guid.NewGuid();

    internal DepositKind Kind { get; init; } = DepositKind.HandledOnce;

    internal int Amount { get; init; } = 5;

    /// <summary>What the sender writes into the member with <c>[FromUserClaim]</c>.</summary>
    internal string? User { get; init; }

    internal TestCallerIdentity Visitor { get; init; } = new();

    /// <summary>Whether Catga chooses the ID of an enqueued or delayed command's run.</summary>
    internal bool HasNewRunId { get; init; }

    /// <summary>Invoked after the call that stores a run or an outbox event has returned.</summary>
    internal Action? WhenStored { get; init; }

    internal bool WaitsForRun { get; init; } = true;

    /// <summary>The claim in whose fenced scope the application's code runs.</summary>
    internal KeyClaim? Claim { get; init; }

    internal CancellationToken Cancellation { get; init; }
}
