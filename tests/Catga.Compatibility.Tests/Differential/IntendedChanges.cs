namespace Catga.Compatibility.Tests.Differential;

/// <summary>The intended differences from the previous release. Each release removes them.</summary>
/// <remarks>
/// The application emulates each change on the previous release, in <c>Samples/Emulation.cs</c>. Today's build must
/// give exactly that outcome, so a change can't hide an unrelated difference.
/// </remarks>
[Flags]
public enum IntendedChanges
{
    None = 0,

    /// <summary>
    /// After a command and its nested command have failed, the caller can discard a change to an entity that it had
    /// loaded before. The release took that entity for a detached one, and failed the next save with CATGA4807.
    /// </summary>
    CallerKeepsItsEntities = 1,

    /// <summary>A success after cancellation throws, even if it comes from a behavior, or nothing reads the token.</summary>
    CanceledSuccessThrows = 2,

    /// <summary>Messages are stored in the order of the <c>Enqueue</c> calls, also across nested commands.</summary>
    MessagesKeepTheirOrder = 4,
}
