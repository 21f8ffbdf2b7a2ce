namespace Catga.Cluster.KeyedTasks;

/// <summary>Decides which keys one node takes, and how many it gives up. Only the locks are binding.</summary>
/// <remarks>
/// All nodes calculate the same shares from the same locks. A key that is held stays where it is, unless its node has
/// too many keys of that task, or of all tasks together.
/// </remarks>
/// <param name="Free">The keys that should run, and that nobody holds.</param>
/// <param name="Own">The free keys that this node takes.</param>
/// <param name="Refused">The keys beyond the limit.</param>
/// <param name="MaxOwnKeys">How many keys this node may keep; null while the nodes have nearly the same number.</param>
/// <param name="Receivers">The nodes that should get the keys that others give up.</param>
internal sealed record KeyAssignmentPlan(
    string[] Free, string[] Own, string[] Refused, int? MaxOwnKeys, string[] Receivers)
{
    /// <summary>Creates the plans of one round.</summary>
    /// <param name="self">The name of this node.</param>
    /// <param name="listed">The keys that this node knows, by task. Other nodes' lists can differ briefly.</param>
    /// <param name="holders">The locks, by task.</param>
    /// <param name="maxKeys">How many keys of one task may run.</param>
    /// <returns>The plans by task.</returns>
    public static Dictionary<string, KeyAssignmentPlan> Create(
        string self,
        IReadOnlyDictionary<string, IEnumerable<string>> listed,
        IReadOnlyDictionary<string, KeyHolders> holders,
        int maxKeys)
    {
        Dictionary<string, int> totals = new(StringComparer.Ordinal);
        KeyBalancer[] tasks =
        [
            .. listed.Keys.Union(holders.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal)
                .Select(task => new KeyBalancer(
                    task,
                    listed.GetValueOrDefault(task) ?? [],
                    holders.GetValueOrDefault(task) ?? new(),
                    maxKeys,
                    totals)),
        ];
        foreach (KeyBalancer task in tasks)
            task.Assign();

        // Each step makes the totals more even, so the loop terminates.
        for (bool hasMoved = true; hasMoved;)
            hasMoved = Array.Exists(tasks, task => task.TryEvenOutTotals());
        return tasks.ToDictionary(task => task.Name, task => task.PlanOf(self), StringComparer.Ordinal);
    }

    /// <summary>
    /// FNV-1a with a last step that mixes the bits. All processes and releases must get the same value.
    /// </summary>
    public static ulong Hash(string text)
    {
        ulong hash = 14695981039346656037;
        foreach (char character in text)
            hash = (hash ^ character) * 1099511628211;
        return (hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15;
    }
}
