using System.Runtime.InteropServices;
using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Tests.Hosting.Storage;

/// <summary>The reaction to the error numbers that macOS returns for F_FULLFSYNC.</summary>
public sealed class MacOSFullFsyncTests
{
    private const int InputOutputError = 5;
    private const int NotSupported = 45;

    [Theory]
    [InlineData(0, true)]
    [InlineData(NotSupported, false)]
    public void Only_a_volume_without_full_syncs_uses_the_fallback(int error, bool isFull) =>
        Assert.Equal(isFull, NativeSync.SyncWithFallback(() => Return(error), () => 0, "log"));

    [Theory]
    [InlineData(InputOutputError, 0)]
    [InlineData(NotSupported, InputOutputError)]
    public void A_disk_error_of_either_call_is_thrown(int full, int fallback) =>
        Assert.Throws<IOException>(() => NativeSync.SyncWithFallback(() => Return(full), () => Return(fallback), "log"));

    private static int Return(int error)
    {
        Marshal.SetLastPInvokeError(error);
        return error == 0 ? 0 : -1;
    }
}
