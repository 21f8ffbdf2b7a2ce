namespace Catga.Background;

/// <summary>The outcomes of an attempt. The numeric values are sent between nodes.</summary>
internal enum AttemptOutcomeKind
{
    Succeeded,

    /// <summary>The handler succeeded, and its transaction completed the run.</summary>
    Committed,

    /// <summary>The handler has returned an error, or has thrown an exception.</summary>
    Failed,

    /// <summary>The attempt failed permanently, so a retry cannot succeed.</summary>
    PermanentFailure,

    /// <summary>The work may have taken effect, as after a crash. It can only be repeated with the same id.</summary>
    Unknown,

    /// <summary>The attempt was canceled or never started, for a reason unrelated to the work.</summary>
    Interrupted,

    /// <summary>The attempt did not start, and should be made after a delay.</summary>
    Postponed,

    /// <summary>The receiver is unavailable. The message is retried without an attempt limit.</summary>
    Unavailable,
}
