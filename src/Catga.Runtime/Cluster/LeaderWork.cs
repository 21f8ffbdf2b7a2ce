using System.Collections.Concurrent;

namespace Catga.Cluster;

/// <summary>Application code that runs because this node leads: a task, a delegate or a handler.</summary>
/// <param name="term">The leadership in which the code began.</param>
/// <param name="name">The name of the code in error messages and logs.</param>
internal sealed class LeaderWork(LeadershipTerm term, string name)
{
    private const string FormerLeader = "formerLeader";

    private volatile bool _hasEnded;

    public LeadershipTerm Term => term;

    public string Name => name;

    /// <summary>
    /// Whether the code has returned. Work that it left running may serve the whole process, such as the timer of a
    /// singleton that this code happened to create.
    /// </summary>
    public bool HasEnded => _hasEnded;

    /// <summary>The names of the pending outbox messages that the code has last fetched, by their IDs.</summary>
    public ConcurrentDictionary<Guid, string>? Fetched { get; set; }

    /// <summary>Whether the code has tried to publish one of them. Code that only monitors them never does.</summary>
    public bool IsRelay { get; set; }

    /// <summary>Recognizes the error of <see cref="Refuse"/>.</summary>
    public static bool IsRefusal(CatgaError error) => error.Details?.ContainsKey(FormerLeader) == true;

    /// <summary>Creates the error that rejects a transaction or a command of a former leader.</summary>
    public CatgaError Refuse() => new(
        CatgaErrorCodes.Fenced,
        $"Nothing was saved, because {name} began in term {term.Term}, and that leadership has ended.")
    {
        Details = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [FormerLeader] = [],
            [Redelivery.TerminalErrors.FormerHolder] = [],
        },
    };

    /// <summary>Returns the refusal if the term has ended; otherwise, null.</summary>
    public async ValueTask<CatgaError?> CheckAsync() =>
        await term.IsHeldAsync().ConfigureAwait(false) ? null : Refuse();

    public void End() => _hasEnded = true;
}
