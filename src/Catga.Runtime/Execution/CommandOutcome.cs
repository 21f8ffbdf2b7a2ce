namespace Catga.Execution;

/// <summary>The outcome of a command.</summary>
/// <param name="End">How the command has ended.</param>
/// <param name="Result">The handler's result, or an error that describes another outcome.</param>
/// <param name="IsCertain">Whether every other attempt gets the same result, on any leader.</param>
/// <param name="Exception">What the handler has thrown; null if it has thrown nothing.</param>
internal readonly record struct CommandOutcome<T>(
    CommandOutcomeKind End, CatgaResult<T> Result, bool IsCertain = false, Exception? Exception = null)
{
    /// <summary>Whether nothing was done because a transaction was rolled back, so the handler may have run.</summary>
    internal bool WasRolledBack { get; init; }
}

/// <summary>The ways in which a command can end.</summary>
internal enum CommandOutcomeKind
{
    /// <summary>The handler has returned a response or an error.</summary>
    Answered,

    /// <summary>Nothing changed, because this node lost leadership or the key. Its successor can retry.</summary>
    NothingDone,

    /// <summary>The command may have taken effect. It can only be repeated with the same id.</summary>
    Unknown,

    /// <summary>The handler was cancelled, because it took longer than its origin allows.</summary>
    TimedOut,

    Threw,
}
