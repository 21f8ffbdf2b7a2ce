namespace Catga.Compatibility.Tests.Differential;

/// <summary>What a behavior or a sender does with a <c>DbUpdateConcurrencyException</c>.</summary>
public enum Resolution
{
    /// <summary>Treats it like any other exception.</summary>
    None,

    /// <summary>Runs the command again.</summary>
    Retry,

    /// <summary>Reloads the exception's entries, and runs the command again.</summary>
    ReloadAndRetry,

    /// <summary>Detaches the exception's entries, and runs the command again.</summary>
    DetachAndRetry,

    /// <summary>Sets the original values of the entries to the database values, saves, and succeeds.</summary>
    ClientWins,

    /// <summary>Reloads the entries, saves, and succeeds.</summary>
    DatabaseWins,

    /// <summary>Detaches the entries, saves, and succeeds.</summary>
    Detach,
}
