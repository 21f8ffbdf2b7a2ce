namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Counts what has happened in all seeds. A rule proves nothing if its situation never occurs.</summary>
internal sealed class Tally
{
    private readonly int[] _counts = new int[Enum.GetValues<Counted>().Length];

    public override string ToString() =>
        string.Join('\n', Enum.GetValues<Counted>().Select(each => $"{each}: {_counts[(int)each]}"));

    internal void Add(Counted counted) => _counts[(int)counted]++;
}

internal enum Counted
{
    /// <summary>Sends that have succeeded.</summary>
    Successes,

    /// <summary>Sends whose error says that nothing was done.</summary>
    Refusals,

    /// <summary>Sends whose outcome is unknown.</summary>
    UnknownOutcomes,

    /// <summary>Commits that a fence has refused.</summary>
    RefusedCommits,

    /// <summary>Repeated commands that have found the reply of an earlier commit.</summary>
    RecordedReplies,

    /// <summary>Resent commands without a transaction whose handler has run again.</summary>
    RepeatedPings,

    /// <summary>Attempts to get the lost answer to a command that has no transaction.</summary>
    QuestionsToWitnesses,

    /// <summary>Messages that have arrived twice.</summary>
    Duplicates,

    /// <summary>Keyed tasks that have moved to another node.</summary>
    Moves,

    /// <summary>Claims that were granted while an earlier connection of the device was open.</summary>
    Takeovers,
}
