namespace Catga.Cluster.KeyedTasks;

/// <summary>
/// Decides which keys one node takes, and how many it gives up. This is only advice: the locks decide.
/// </summary>
/// <remarks>
/// All nodes calculate the same shares from the same locks, and the plan stays the same while they carry it out. A key
/// that is held stays where it is, unless its node has too many.
/// </remarks>
/// <param name="Free">The keys that should run, and that nobody holds.</param>
/// <param name="Own">Those of them that this node takes.</param>
/// <param name="Refused">The keys beyond the limit.</param>
/// <param name="MostKeys">How many keys this node may keep; null while the nodes have nearly the same number.</param>
internal sealed record KeyPlan(string[] Free, string[] Own, string[] Refused, int? MostKeys)
{
    // Keys come and go, and a small difference is not worth a restart.
    private const int ToleratedPartOfShare = 10;

    /// <summary>Creates the plan of one round.</summary>
    /// <param name="task">The name of the task.</param>
    /// <param name="self">The name of this node.</param>
    /// <param name="listed">The keys that this node knows. Other nodes can know others for a while.</param>
    /// <param name="holders">The locks.</param>
    /// <param name="maxKeys">How many keys may run.</param>
    public static KeyPlan Create(string task, string self, IEnumerable<string> listed, KeyHolders holders, int maxKeys)
    {
        // In the order of their hashes, so that neighbours such as the newest tenants do not share a node.
        string[] unheld =
        [
            .. listed.Where(key => !holders.NodeOfKey.ContainsKey(key))
                .OrderBy(Hash).ThenBy(key => key, StringComparer.Ordinal),
        ];
        int room = int.Clamp(maxKeys - holders.NodeOfKey.Count, 0, unheld.Length);
        KeyPlan plan = new(unheld[..room], Own: [], unheld[room..], MostKeys: null);
        return holders.Nodes.Contains(self) ? plan.Deal(task, self, holders) : plan;
    }

    private KeyPlan Deal(string task, string self, KeyHolders holders)
    {
        Dictionary<string, int> counts = holders.Nodes.ToDictionary(node => node, _ => 0, StringComparer.Ordinal);
        foreach (string node in holders.NodeOfKey.Values.Where(counts.ContainsKey))
            counts[node]++;

        // The keys that remain after the division go to nodes that have one of them already. The name of the task
        // decides among the others, so that small tasks do not all begin on the same node.
        (int share, int remaining) = int.DivRem(counts.Values.Sum() + Free.Length, counts.Count);
        string[] nodes =
            [.. holders.Nodes.OrderBy(node => counts[node] <= share).ThenBy(node => Hash($"{task}/{node}"))];
        Dictionary<string, int> quotas = nodes.Index().ToDictionary(
            each => each.Item, each => each.Index < remaining ? share + 1 : share, StringComparer.Ordinal);

        string[] own = [];
        int dealt = 0;
        foreach (string node in holders.Nodes)
        {
            int taken = int.Clamp(quotas[node] - counts[node], 0, Free.Length - dealt);
            if (node == self)
                own = Free[dealt..(dealt + taken)];
            counts[node] += taken;
            dealt += taken;
        }

        bool isUneven = counts.Values.Max() - counts.Values.Min() > int.Max(1, share / ToleratedPartOfShare);
        return this with { Own = own, MostKeys = isUneven ? quotas[self] : null };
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
