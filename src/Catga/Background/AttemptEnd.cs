namespace Catga.Background;

/// <summary>The ways in which an attempt can end. Nodes send each other the numbers.</summary>
internal enum AttemptEnd
{
    /// <summary>The handler has returned a success.</summary>
    Succeeded,

    /// <summary>The handler has returned a success, and its transaction has ended the run.</summary>
    Committed,

    /// <summary>The handler has returned an error, or has thrown an exception.</summary>
    Failed,

    /// <summary>No further attempt can help.</summary>
    Refused,

    /// <summary>The work may have taken effect, as after a crash. It can only be repeated with the same id.</summary>
    Unknown,

    /// <summary>The attempt was cancelled or has not begun, and the work is not the reason.</summary>
    Interrupted,

    /// <summary>The attempt has not begun, and should not be made at once.</summary>
    Postponed,

    /// <summary>The receiver of a message is away. The message waits for it, however long that takes.</summary>
    Unavailable,
}
