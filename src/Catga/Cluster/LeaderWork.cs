namespace Catga.Cluster;

/// <summary>Application code that runs because this node leads: a task, a delegate or a handler.</summary>
/// <param name="term">The leadership in which the code began.</param>
/// <param name="name">What messages call the code.</param>
internal sealed class LeaderWork(LeadershipTerm term, string name)
{
    private const string FormerLeader = "formerLeader";

    private volatile bool _hasEnded;

    public LeadershipTerm Term => term;

    public string Name => name;

    /// <summary>
    /// Whether the code has returned. What it left running may serve the whole process, such as the timer of a
    /// singleton that it was the first to use.
    /// </summary>
    public bool HasEnded => _hasEnded;

    /// <summary>Recognizes the error of <see cref="Refuse"/>.</summary>
    public static bool IsRefusal(CatgaError error) => error.Details?.ContainsKey(FormerLeader) == true;

    /// <summary>Returns the error of a refused transaction.</summary>
    public CatgaError Refuse() => new(
        CatgaErrorCodes.Fenced,
        $"Nothing was saved, because {name} began in term {term.Term}, and another node has become the leader.")
    {
        Details = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [FormerLeader] = [],
            [Redelivery.FinalReplies.FormerHolder] = [],
        },
    };

    public void End() => _hasEnded = true;
}
