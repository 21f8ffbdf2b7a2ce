namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// Searches for an order of the operations on a key that explains every response and respects real time (Wing and Gong
/// 1993, with Lowe's cache of visited states).
/// </summary>
public static class LinearizabilityChecker
{
    public static void Check(IEnumerable<ClientOperation> history)
    {
        foreach (IGrouping<int, ClientOperation> ofKey in history.Where(IsRelevant).GroupBy(operation => operation.Key))
        {
            // An unanswered operation may come at any time, so it is tried last.
            ClientOperation[] operations = [.. ofKey.OrderBy(one => one.Returned).ThenBy(one => one.Id)];
            if (!new Search(operations).FindsOrder(UInt128.Zero, default))
            {
                throw new InvariantViolationException(
                    $"Linearizability: no order explains key {ofKey.Key}:\n{Describe(operations)}");
            }
        }
    }

    // A rejected operation has no effect, which is checked elsewhere. A read without a response proves nothing.
    private static bool IsRelevant(ClientOperation one) => !one.IsVoid && !(one.IsRead && one.IsOpen);

    private static string Describe(ClientOperation[] operations) => string.Join('\n', operations
        .OrderBy(operation => operation.Invoked)
        .Select(one => $"  {one.Invoked.TotalMilliseconds,9:0.0}–"
            + $"{(one.IsOpen ? "?" : $"{one.Returned.TotalMilliseconds:0.0}"),-9} "
            + $"{(one.IsRead ? "read " : one.IsReset ? "reset" : "count")} {one.Id}, last at {one.LastNode}"
            + (one.IsOpen ? "" : $": {one.Result.Value} by {one.Result.LastOperation}")));

    private sealed class Search(ClientOperation[] operations)
    {
        private readonly HashSet<(UInt128 Done, CounterValue State)> _failed = [];

        public bool FindsOrder(UInt128 done, CounterValue state)
        {
            if (operations.Length > 128)
                throw new InvalidOperationException("Too many operations on one key for this search.");

            // They are sorted by return, so the first that is not done returns first.
            int first = 0;
            while (first < operations.Length && IsDone(done, first))
                first++;
            if (first == operations.Length || !operations[first].IsAnswered)
                return true; // Every operation with a response is in the order.
            if (_failed.Contains((done, state)))
                return false;

            TimeSpan firstReturn = operations[first].Returned;
            for (int i = first; i < operations.Length; i++)
            {
                // An operation that began after another had returned cannot precede it.
                ClientOperation next = operations[i];
                if (next.Invoked > firstReturn || IsDone(done, i))
                    continue;

                CounterValue after = next.IsRead ? state : next.After(state);
                if ((next.IsOpen || next.Result == after) && FindsOrder(done | (UInt128.One << i), after))
                    return true;
            }

            _failed.Add((done, state));
            return false;
        }

        private static bool IsDone(UInt128 done, int operation) => (done & (UInt128.One << operation)) != 0;
    }
}
