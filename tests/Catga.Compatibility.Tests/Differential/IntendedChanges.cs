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

    /// <summary>The commit saves again if an interceptor leaves changes after the save.</summary>
    CommitSavesAgain = 1,

    /// <summary>Reloading or detaching an entry of an undone attempt applies to the tracked entity, if any.</summary>
    UndoneEntriesAreRepaired = 2,

    /// <summary>A command throws if "client wins" resolves a conflict of an undone attempt.</summary>
    LostResolutionThrows = 4,

    /// <summary>An earlier change to a detached entity still fails the next save after an undo.</summary>
    DetachedChangeFailsAgain = 8,
}
