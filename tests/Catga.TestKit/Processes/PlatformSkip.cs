using System.Diagnostics.CodeAnalysis;

namespace Catga.TestKit.Processes;

/// <summary>Skips tests that cannot run on this operating system.</summary>
/// <remarks>The test runner recognizes these skips by their reason, and accepts them on Windows and macOS.</remarks>
public static class PlatformSkip
{
    /// <summary>The start of each reason.</summary>
    public const string SkipPrefix = "Not on this operating system: ";

    public static void SkipOnWindows(string reason) => SkipWhen(OperatingSystem.IsWindows(), reason);

    public static void SkipOnMacOS(string reason) => SkipWhen(OperatingSystem.IsMacOS(), reason);

    public static void RequireLinux(string reason) => SkipWhen(!OperatingSystem.IsLinux(), reason);

    internal static void SkipWhen([DoesNotReturnIf(true)] bool condition, string reason) =>
        Assert.SkipWhen(condition, SkipPrefix + reason);
}
