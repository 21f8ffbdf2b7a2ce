namespace Catga.Raft.Invariants;

/// <summary>Thrown when a node finds itself in a state that must not exist. The node must stop.</summary>
/// <param name="rule">The rule that was broken.</param>
public class BrokenInvariantException(string rule) : Exception($"Broken invariant: {rule}");

/// <summary>
/// Thrown when the cluster has committed different entries in place of entries that this node knows to be committed.
/// This happens when a quorum has lost them, for example because another node's disk was restored from an older copy.
/// </summary>
public sealed class ReplacedEntriesException() : BrokenInvariantException(
    "A committed entry is never removed (Raft §5.4.3).");

/// <summary>
/// Checks rules that must always hold. The checks are part of release builds: a node in a wrong state must stop and not
/// continue with a guess.
/// </summary>
internal static class Invariant
{
    public static void Holds(bool condition, string rule)
    {
        if (!condition)
            throw new BrokenInvariantException(rule);
    }
}
