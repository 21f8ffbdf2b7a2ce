namespace Catga.Raft.Tests.Processes.Oracle;

/// <summary>A write that a client sent, and its outcome as the client sees it.</summary>
/// <param name="Id">The id of the write.</param>
/// <param name="Outcome">What the client knows.</param>
internal sealed record ClientWrite(string Id, WriteOutcome Outcome)
{
    /// <summary>The value of the counter after the write, if it was acknowledged.</summary>
    public long Value { get; init; }

    /// <summary>Its log index, if it was acknowledged.</summary>
    public long Index { get; init; }

    /// <summary>The term of the leader that acknowledged it.</summary>
    public long Term { get; init; }

    /// <summary>The node that acknowledged or rejected it.</summary>
    public string? Node { get; init; }

    /// <summary>The leader to try instead, if the rejection had a hint.</summary>
    public string? Leader { get; init; }

    /// <summary>Why it was rejected, or why its outcome is unknown.</summary>
    public string? Reason { get; init; }
}
