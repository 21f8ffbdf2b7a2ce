namespace Catga.Execution;

/// <summary>What has become of a command.</summary>
/// <param name="End">How the command has ended.</param>
/// <param name="Result">The answer of the handler, or an error that describes the other ends.</param>
/// <param name="IsCertain">Whether every other attempt gets the same answer, whoever leads.</param>
/// <param name="Exception">What the handler has thrown; null if it has thrown nothing.</param>
internal readonly record struct CommandOutcome<T>(
    CommandEnd End, CatgaResult<T> Result, bool IsCertain = false, Exception? Exception = null);

/// <summary>The ways in which a command can end.</summary>
internal enum CommandEnd
{
    /// <summary>The handler has returned a response or an error.</summary>
    Answered,

    /// <summary>Nothing has changed, because this node has stopped leading or owning. The next can run it.</summary>
    NothingDone,

    /// <summary>The command may have taken effect. It can only be repeated with the same id.</summary>
    Unknown,

    /// <summary>The handler was cancelled, because it took longer than its origin allows.</summary>
    TimedOut,

    /// <summary>The handler has thrown an exception.</summary>
    Threw,
}
