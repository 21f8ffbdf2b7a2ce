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

    /// <summary>The errors 7908 and 7910 have the code 7907.</summary>
    SharedCode = 1,
}
