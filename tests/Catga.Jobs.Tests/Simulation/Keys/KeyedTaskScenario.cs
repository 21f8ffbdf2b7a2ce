using Catga.Cluster;
using Catga.Jobs.Tests.Simulation.Clusters;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Keys;

/// <summary>
/// Runs the product's keyed tasks and lock service while nodes are killed, paused, stopped and added, leaders and keys
/// change, and messages are delayed, lost or duplicated. In every second history, operators intervene too, and the task always
/// throws on some nodes. The election and the store are models.
/// </summary>
internal sealed class KeyedTaskScenario(SimulationContext world) : ClusterScenario<KeyedTaskSimulatedNode>(world)
{
    private const int Faults = 25;
    private const int MostNodes = 6;

    private readonly Dictionary<string, (long Token, KeyedTaskSimulatedNode Node)> _newest = [];
    private readonly List<(string Key, KeyedTaskSimulatedNode Node, CancellationToken Cancelled)> _running = [];
    private int _names;
    private long _starts;
    private bool _isOperated;

    internal SortedSet<string> Keys { get; } = new(StringComparer.Ordinal);

    internal int Refused { get; private set; }

    /// <summary>Records that the task for a key has started.</summary>
    /// <returns>A callback to invoke when the task has ended.</returns>
    internal Action Begin(string key, long token, KeyedTaskSimulatedNode node, CancellationToken cancellationToken)
    {
        World.Note($"{node} begins {key} with the token {token}");
        (long newest, KeyedTaskSimulatedNode? holder) = _newest.GetValueOrDefault(key);
        World.Require(token > newest || (token == newest && holder == node), $"The token of {key} has not risen.");
        World.Require(!_running.Exists(run => run.Key == key && run.Node == node), $"{node} runs {key} twice.");
        World.Require(
            !_running.Exists(run => run.Key == key && run.Node.IsAwake && !run.Cancelled.IsCancellationRequested),
            $"{key} begins on {node}, and another node that is awake has not cancelled it.");
        _newest[key] = (token, node);
        _starts++;
        _running.Add((key, node, cancellationToken));
        return () => _running.Remove((key, node, cancellationToken));
    }

    /// <summary>Accepts or rejects a commit as the stores do, based on the fence that Catga gave to the task.</summary>
    internal void Commit(string key, long token, KeyFence? fence)
    {
        if (fence is not null && !Accepts(fence))
        {
            Refused++;
            World.Note($"The commit of {key} with the token {token} is refused");
            return;
        }

        World.Require(_newest[key].Token == token, $"A commit of {key} with the former token {token} was accepted.");
    }

    protected override async Task PlayAsync()
    {
        _isOperated = World.Chance(0.5);
        ChangeKeys(added: 3 + World.Next(30), removed: 0);
        for (int count = 0; count < 3; count++)
            Add($"node{++_names}");
        Elect();
        (World.Slowness, World.Failures) = (World.Choose(0, 0.01, 0.05), World.Choose(0, 0.01, 0.05));
        for (int fault = 0; fault < Faults; fault++)
        {
            await World.PassAsync(World.UpTo(World.Choose(1, 5, 15)));
            Disturb(World.Choose([.. Alive]));
            if (_isOperated && World.Choose([.. Alive]) is { IsAwake: true, IsStopping: false } node)
                Operate(node);
        }

        World.Note("The faults end");
        (World.Slowness, World.Failures) = (0, 0);
        Add($"node{++_names}", hasTask: true);
        await World.PassAsync(TimeSpan.FromSeconds(90));
        if (_isOperated)
            await EndPausesAsync();
        CheckRest();
    }

    private void Operate(KeyedTaskSimulatedNode node)
    {
        switch (World.Next(6))
        {
            case 0:
                node.Drain(!node.IsDrained);
                break;
            case 1:
                node.Claim($"key{World.Next(40)}");
                break;
            case 2 or 3:
                node.PauseKeys(isPaused: World.Chance(0.6), most: 2);
                break;
        }
    }

    private async Task EndPausesAsync()
    {
        foreach (KeyedTaskSimulatedNode node in Alive)
            node.PauseKeys(isPaused: false, most: int.MaxValue);
        await World.PassAsync(TimeSpan.FromSeconds(90));

        // A node retries one failed key every five minutes, which causes a few starts. No other task may restart.
        long starts = _starts;
        await World.PassAsync(TimeSpan.FromSeconds(30));
        World.Require(_starts - starts <= 6 * Alive.Count(), $"After the faults, tasks have started {_starts - starts} times.");
        for (int second = 0; second < 60 && _running.Count(run => !run.Node.IsDead) < Keys.Count; second++)
            await World.PassAsync(TimeSpan.FromSeconds(1));
    }

    private void Disturb(KeyedTaskSimulatedNode node)
    {
        bool canSpare = Alive.Count(each => !each.IsStopping) > 1 && !node.IsStopping;
        switch (World.Next(8))
        {
            case 0 when canSpare:
                Kill(node);
                if (World.Chance(0.5))
                    Add(node.Name);
                break;
            case 1 when canSpare && node.IsAwake:
                _ = StopAsync(node);
                break;
            case 2 or 3 when node.IsAwake:
                Pause(node);
                break;
            case 4 when Alive.Count() < MostNodes:
                Add($"node{++_names}");
                break;
            case 5:
                _ = ReplaceLeaderAsync();
                break;
            case 6:
                node.Separate(World.UpTo(15));
                break;
            default:
                ChangeKeys(added: World.Next(8), removed: World.Next(8));
                break;
        }
    }

    private void Add(string name, bool? hasTask = null)
    {
        Nodes.Add(new(this, name, hasTask ?? World.Chance(0.85))
        {
            IsBroken = _isOperated && hasTask is null && World.Chance(0.2),
        });
    }

    // The set of names is small, so that removed keys are added again.
    private void ChangeKeys(int added, int removed)
    {
        for (int count = 0; count < removed; count++)
            Keys.Remove($"key{World.Next(40)}");
        for (int count = 0; count < added; count++)
            Keys.Add($"key{World.Next(40)}");
        World.Note($"The keys are {string.Join(' ', Keys)}");
    }

    private void CheckRest()
    {
        (string Key, KeyedTaskSimulatedNode Node, CancellationToken)[] running = [.. _running.Where(run => !run.Node.IsDead)];
        string[] keys = [.. running.Select(run => run.Key).Order(StringComparer.Ordinal)];
        World.Require(keys.SequenceEqual(Keys), $"After the faults, these keys run: {string.Join(' ', keys)}.");
        World.Require(!running.Any(run => run.Node.IsDrained), "After the faults, a drained node runs a key.");

        // Requests to move a key, and failing tasks, can leave the keys unevenly distributed.
        if (_isOperated)
            return;

        int[] counts = [.. Alive.Where(node => node.HasTask).Select(node => running.Count(run => run.Node == node))];
        World.Require(
            counts.Max() - counts.Min() <= int.Max(1, Keys.Count / counts.Length / 10),
            $"After the faults, the nodes have {string.Join(", ", counts)} keys.");
        foreach (string problem in Alive.SelectMany(node => node.Problems))
            World.Require(false, $"After the faults, a health check says: {problem}");
    }
}
