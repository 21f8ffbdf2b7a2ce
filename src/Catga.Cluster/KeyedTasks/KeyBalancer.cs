namespace Catga.Cluster.KeyedTasks;

/// <summary>Divides the keys of one task among the nodes, for a <see cref="KeyAssignmentPlan"/>.</summary>
/// <remarks>Each node computes the plan, so in a rolling upgrade it must match that of the last release.</remarks>
internal sealed class KeyBalancer
{
    // Keys come and go, so an imbalance of up to a tenth of a share is not worth restarting a task.
    private const int ToleratedPartOfShare = 10;

    private readonly KeyHolders _holders;
    private readonly string[] _workingNodes;
    private readonly string[] _free;
    private readonly string[] _refused;
    private readonly Dictionary<string, int> _totals;
    private readonly Dictionary<string, int> _targets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _gains = new(StringComparer.Ordinal);
    private readonly List<(string Key, string Node)> _assignments = [];
    private bool _isUneven;

    /// <summary>Counts the keys that are held.</summary>
    /// <param name="name">The name of the task.</param>
    /// <param name="listed">The keys that this node knows.</param>
    /// <param name="holders">The locks.</param>
    /// <param name="maxKeys">How many keys may run.</param>
    /// <param name="totals">The planned keys of all tasks by node. All tasks keep it up to date.</param>
    public KeyBalancer(
        string name, IEnumerable<string> listed, KeyHolders holders, int maxKeys, Dictionary<string, int> totals)
    {
        (Name, _holders, _totals, _workingNodes) = (name, holders, totals, holders.FindWorkingNodes());

        // In the order of their hashes, so that neighbors such as the newest tenants do not share a node.
        string[] unheld =
        [
            .. listed.Where(key => !holders.NodeOfKey.ContainsKey(key))
                .OrderBy(KeyAssignmentPlan.Hash).ThenBy(key => key, StringComparer.Ordinal),
        ];
        int room = int.Clamp(maxKeys - holders.NodeOfKey.Count, 0, unheld.Length);
        (_free, _refused) = (unheld[..room], unheld[room..]);
        foreach (string node in holders.Nodes)
            Add(node, 0);

        // A key that keeps failing does not count as load, so that it does not displace one that runs.
        foreach ((string key, string node) in holders.NodeOfKey)
        {
            if (holders.Nodes.Contains(node) && !holders.HasHint(PlacementHint.Failed, key, node))
                Add(node, 1);
        }
    }

    public string Name { get; }

    /// <summary>Assigns each free key to a node, and balances the keys of this task.</summary>
    public void Assign()
    {
        if (_workingNodes.Length == 0)
            return;

        string[] ordinary = [.. _free.Where(key => !TryAssignByHint(key))];

        // The keys that remain after the division go to nodes that have one of them already, and then to those with
        // the fewest keys of other tasks.
        int all = _workingNodes.Sum(node => _targets[node]) + ordinary.Length;
        (int share, int remaining) = int.DivRem(all, _workingNodes.Length);
        Dictionary<string, int> quotas = _workingNodes
            .OrderBy(node => _targets[node] <= share)
            .ThenBy(node => _totals[node] - _targets[node])
            .ThenBy(node => KeyAssignmentPlan.Hash($"{Name}/{node}"))
            .Select((node, index) => (node, index < remaining ? share + 1 : share))
            .ToDictionary(StringComparer.Ordinal);
        int assigned = 0;
        foreach (string node in _workingNodes)
        {
            while (assigned < ordinary.Length && _targets[node] < quotas[node])
                AssignKey(ordinary[assigned++], node);
        }

        if (IsUneven(_workingNodes.Max(node => _targets[node]) - _workingNodes.Min(node => _targets[node]), share))
        {
            foreach (string node in _workingNodes)
                MoveKeys(node, quotas[node] - _targets[node]);
        }
    }

    /// <summary>Moves one key to a node that has fewer keys in total, if that keeps this task even.</summary>
    public bool TryEvenOutTotals()
    {
        string[] nodes = [.. _workingNodes.OrderBy(node => _totals[node])];
        int share = nodes.Sum(node => _totals[node]) / int.Max(1, nodes.Length);
        foreach (string from in Enumerable.Reverse(nodes))
        {
            if (Array.Find(nodes, to => _targets[to] < _targets[from] && IsUneven(_totals[from] - _totals[to], share))
                is { } to)
            {
                MoveKeys(from, -1);
                MoveKeys(to, 1);
                return true;
            }
        }

        return false;
    }

    public KeyAssignmentPlan PlanOf(string node) => new(
        _free,
        Own: [.. _assignments.Where(each => each.Node == node).Select(each => each.Key)],
        _refused,
        MaxOwnKeys: _isUneven && _workingNodes.Contains(node) ? _targets[node] : null,
        Receivers: [.. _gains.Where(each => each.Value > 0).Select(each => each.Key)]);

    private static bool IsUneven(int difference, int share) => difference > int.Max(1, share / ToleratedPartOfShare);

    private bool TryAssignByHint(string key)
    {
        string? node = _holders.FindMoveTarget(key) ?? (!_holders.HasFailed(key) ? null : _holders.Nodes.MinBy(
            each => (_holders.HasHint(PlacementHint.Failed, key, each), _targets[each], _totals[each])));
        if (node is not null)
            AssignKey(key, node);
        return node is not null;
    }

    private void AssignKey(string key, string node)
    {
        _assignments.Add((key, node));
        Add(node, 1);
    }

    private void MoveKeys(string node, int count)
    {
        _isUneven = true;
        _gains[node] = _gains.GetValueOrDefault(node) + count;
        Add(node, count);
    }

    private void Add(string node, int count)
    {
        _targets[node] = _targets.GetValueOrDefault(node) + count;
        _totals[node] = _totals.GetValueOrDefault(node) + count;
    }
}
