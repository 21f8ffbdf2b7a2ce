using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;
using Xunit.Sdk;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>A test case for one origin and one rule. It has its own account and IDs, so that cases can share an application.</summary>
internal sealed class Cell : IAsyncDisposable
{
    private readonly Rule _rule;
    private readonly bool _ownsBank;
    private readonly Sender _sender;
    private readonly List<KeyClaim> _claims = [];

    private Cell(Bank bank, Origin origin, Rule rule, bool ownsBank)
    {
        (Bank, Origin, _rule, _ownsBank, Account) = (bank, origin, rule, ownsBank, bank.Accounts.Open());
        _sender = new(bank, origin, Account);
    }

    internal Bank Bank { get; }

    internal Origin Origin { get; }

    internal Account Account { get; }

    /// <summary>The expected behavior, as the cell in docs/reference/origins.md describes it.</summary>
    internal string Expected => OriginsPage.Find(Origin, _rule);

    /// <summary>The command that <see cref="SendAsync"/> sends by default.</summary>
    internal Order Order { get; set; } = new();

    internal static async Task<Cell> OpenAsync(Bank bank, Origin origin, Rule rule, bool ownsBank)
    {
        Cell cell = new(bank, origin, rule, ownsBank);

        // Earlier cases may have changed the leader, and the owner must be neither the leader nor the sender.
        if (origin == Origin.SendToOwner)
            await cell.ClaimAsync(bank.Cluster.Followers[0], cell.Account.Name);
        return cell;
    }

    /// <summary>Sends a command, and waits for the end of its first attempt.</summary>
    internal Task<Outcome> SendAsync(Order? order = null) => Task.Run(() => _sender.SendAsync(order ?? Order)).InTimeAsync();

    /// <summary>Sends the command, and returns when its handler is waiting.</summary>
    internal async Task<Task<Outcome>> BeginAsync(int waitingCalls = 1)
    {
        Account.WaitingCalls = waitingCalls;
        TaskCompletionSource stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<Outcome> sending = SendAsync(Order with { WhenStored = stored.SetResult });

        // A handler can begin before the call that stores its run or event has returned. A test must not interrupt that call.
        Task begun = Origin.IsRun() || Origin == Origin.OutboxEvent ? Task.WhenAll(Account.Begun, stored.Task) : Account.Begun;
        if (await Task.WhenAny(begun, sending) == sending)
            Assert.Fail($"The handler did not begin: {await sending}");
        return sending;
    }

    /// <inheritdoc cref="Sender.StopAsync"/>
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

    internal Visitor Visitor { get; init; } = new();

    /// <summary>Whether Catga chooses the ID of an enqueued or delayed command's run.</summary>
    internal bool HasNewRunId { get; init; }

    /// <summary>Invoked after the call that stores a run or an outbox event has returned.</summary>
    internal Action? WhenStored { get; init; }

    internal bool WaitsForRun { get; init; } = true;

    /// <summary>The claim in whose fenced scope the application's code runs.</summary>
    internal KeyClaim? Claim { get; init; }

    internal CancellationToken Cancellation { get; init; }
}
