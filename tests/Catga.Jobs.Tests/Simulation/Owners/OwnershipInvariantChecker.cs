using System.Globalization;
using Catga.Cluster;
using Catga.Execution;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Records the owners, the sends and their effects, and checks the safety rules at each step.</summary>
internal sealed class OwnershipInvariantChecker(SimulationContext world, SimulationCoverageStatistics<KeyOwnerCoverageCounter> tally)
{
    // A resent command must have the same body, so a header tells its sends apart.
    internal const string Header = "send";

    private readonly List<Send> _sends = [];
    private readonly List<KeyOwnerState> _owners = [];
    private readonly Dictionary<string, KeyOwnerState> _newest = [];
    private readonly Dictionary<Order, List<long>> _effects = [];
    private readonly Dictionary<string, int> _writes = [];

    internal IEnumerable<Send> Unanswered => _sends.Where(send => send is { IsQueued: false, IsAnswered: false, Node.IsDead: false });

    internal Order[] Unconfirmed => [.. _sends.Where(send => send.IsUnknown).Select(send => send.Order).Distinct()];

    internal KeyOwnerState? NewestOf(string key) => _newest.GetValueOrDefault(key);

    internal int CountWrites(string key) => _writes.GetValueOrDefault(key);

    internal Send FindSend(CommandScope commands) => FindSend(commands.Headers);

    internal Send FindSend(IReadOnlyDictionary<string, string> headers) => _sends[int.Parse(headers[Header], CultureInfo.InvariantCulture)];

    /// <summary>Assigns a number to a send, and sets the header that identifies it until the calling method returns.</summary>
    internal void Register(Send send)
    {
        send.Number = _sends.Count;
        _sends.Add(send);
        send.Node.Services.GetRequiredService<CommandScope>().Headers =
            new Dictionary<string, string> { [Header] = send.Number.ToString(CultureInfo.InvariantCulture) };
    }

    internal void Begin(KeyOwnerState owner)
    {
        world.Note($"{owner} begins");
        KeyOwnerState? former = NewestOf(owner.Key);
        world.Require(
            former is null || owner.Token > former.Token
                || (owner is Feed and not StatefulFeed && (owner.Token, owner.Node) == (former.Token, former.Node)),
            $"The token of {owner.Key} has not risen.");
        _owners.RemoveAll(each => each.Lost.IsCancellationRequested || each.Node.IsDead);
        if (_owners.Find(each => each.Key == owner.Key && each.Node.IsAwake) is { } rival)
            world.Require(false, $"{owner} begins, but {rival} is awake and not canceled.");
        if (owner is Connection { IsTakeover: true })
            tally.Add(KeyOwnerCoverageCounter.Takeovers);
        if (owner is Feed && former is not null && former.Node != owner.Node)
            tally.Add(KeyOwnerCoverageCounter.Moves);
        _owners.Add(_newest[owner.Key] = owner);
    }

    /// <summary>Records that a handler or its transaction starts.</summary>
    internal void Admit(RunningCommand command, KeyOwnerSimulatedNode node)
    {
        if (command.Owner is not { State: KeyOwnerState owner, IsOver: false } || owner.Node != node || IsFormer(owner))
            world.Require(false, $"A handler starts on {node} without a valid lock.");
        if (command.Owner?.State is StatefulFeed { Writes: null })
            world.Require(false, $"A handler starts on {node} before its task has loaded its state.");
    }

    /// <summary>Records that a transaction has committed, or that a handler without a transaction is running.</summary>
    internal void TakeEffect(Send send, KeyOwnerState owner)
    {
        world.Note($"    {send} takes effect: {owner}");
        world.Require(send.Order.Key == owner.Key, $"{send} has reached {owner}.");
        world.Require(!send.IsRefused, $"{send} takes effect after its sender has learned that nothing was done.");

        // Without a transaction, each send of an order can take effect, and so can each attempt of a run.
        bool isFirst = _effects.TryAdd(send.Order, []);
        world.Require(send.Order.IsWrite ? isFirst : send.IsQueued || send.Effect is null, $"{send} takes effect twice.");
        world.Require(!IsFormer(owner), $"{send} takes effect with the former owner {owner}.");
        world.Require(send.From is null || !IsFormer(send.From), $"{send} is committed for the former owner {send.From}.");
        if (send.Order.IsWrite && owner is StatefulFeed feed)
        {
            // The task stores its own count, which erases every write that it does not know of.
            world.Require(feed.Writes == CountWrites(feed.Key), $"{send} overwrites a write that {owner} has not loaded.");
            _writes[feed.Key] = (++feed.Writes).GetValueOrDefault();
        }

        send.Effect = owner.Token;
        _effects[send.Order].Add(owner.Token);
        if (!isFirst && !send.IsQueued)
            tally.Add(KeyOwnerCoverageCounter.RepeatedPings);
    }

    /// <summary>Sends a command with the mediator, and compares the result with what has happened.</summary>
    internal async Task<CatgaResult<long>> SendAsync(Send send)
    {
        Register(send);
        world.Note($"    {send} is sent on {send.Node}");
        CatgaResult<long> result;
        try
        {
            result = await send.Node.Services.GetRequiredService<IMediator>().SendAsync(KeyOwnerCommands.Create(send.Order));
        }
        catch (Exception failure)
        {
            result = new CatgaError("exception", failure.ToString());
        }

        send.IsAnswered = true;
        world.Note($"    {send} returns {(result.IsSuccess ? $"{result.Value}" : result.Error.Code)}");
        Check(send, result);
        return result;
    }

    private bool IsFormer(KeyOwnerState owner) => NewestOf(owner.Key)?.Token > owner.Token;

    private void Check(Send send, CatgaResult<long> result)
    {
        switch (result.Error?.Code)
        {
            case null:
                tally.Add(KeyOwnerCoverageCounter.Successes);
                world.Require(
                    _effects.GetValueOrDefault(send.Order, []).Contains(result.Value),
                    $"{send} has succeeded without the effect that it reports.");
                break;
            case ClusterErrorCodes.OutcomeUnknown:
                tally.Add(KeyOwnerCoverageCounter.UnknownOutcomes);
                send.IsUnknown = true;
                break;
            case ClusterErrorCodes.NoOwner or ClusterErrorCodes.NoLeader or CatgaErrorCodes.Unavailable:
            case CatgaErrorCodes.Fenced when send.From is not null:
                tally.Add(KeyOwnerCoverageCounter.Refusals);
                send.IsRefused = true;
                world.Require(send.Effect is null, $"{send} has taken effect, but fails with {result.Error}");
                world.Require(
                    !send.HasStarted || result.Error.Code == CatgaErrorCodes.Fenced,
                    $"The handler of {send} may have reached its device, but it fails with {result.Error}");
                break;
            default:
                world.Require(false, $"{send} fails with the unexpected error {result.Error}");
                break;
        }
    }
}

/// <summary>One call of the mediator, or one run with all its attempts.</summary>
/// <param name="node">The node that sends.</param>
/// <param name="order">What it sends.</param>
/// <param name="from">The keyed task that sends; null for a client.</param>
internal sealed class Send(KeyOwnerSimulatedNode node, Order order, KeyOwnerState? from = null)
{
    internal KeyOwnerSimulatedNode Node => node;

    internal Order Order => order;

    internal KeyOwnerState? From => from;

    internal int Number { get; set; }

    internal bool IsQueued { get; init; }

    /// <summary>How many more times the handler fails.</summary>
    internal int Failures { get; set; }

    /// <summary>The token of the owner that has committed or run the command for this send.</summary>
    internal long? Effect { get; set; }

    internal bool HasStarted { get; set; }

    internal bool IsAnswered { get; set; }

    internal bool IsRefused { get; set; }

    internal bool IsUnknown { get; set; }

    public override string ToString() => $"#{Number} ({(order.IsWrite ? "write" : "ping")} {order.Id.ToString()[..8]} for {order.Key})";
}
