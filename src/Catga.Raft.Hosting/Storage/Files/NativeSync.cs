using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Catga.Raft.Hosting.Storage.Files;

/// <summary>
/// System calls that .NET does not offer: syncing the content of a file without its access times, and syncing the names
/// in a folder.
/// </summary>
internal static partial class NativeSync
{
    private const int InterruptedError = 4;
    private const int FullFileSync = 51; // F_FULLFSYNC. On macOS, a normal fsync leaves data in the cache of the disk.
    private const int ReadOnly = 0;
    private const int CloseOnExecLinux = 0x80000;

    /// <summary>Makes the content of a file durable, and the metadata that is needed to read it.</summary>
    public static void SyncContent(SafeFileHandle file, string name)
    {
        if (OperatingSystem.IsLinux())
            Check(() => SyncData(file), name);
        else if (OperatingSystem.IsMacOS())
            SyncOnMacOS(file, name);
        else
            RandomAccess.FlushToDisk(file);
    }

    /// <summary>Makes the file names of a folder durable. On Windows, each file must be synced instead.</summary>
    public static void SyncNames(SafeFileHandle? folder, string name)
    {
        if (folder is null)
            return;
        if (OperatingSystem.IsMacOS())
            SyncOnMacOS(folder, name);
        else
            Check(() => SyncAll(folder), name);
    }

    /// <summary>Syncs a file or folder. Returns false if its volume supports only the weaker fsync.</summary>
    public static bool SyncOnMacOS(SafeFileHandle file, string name) =>
        SyncWithFallback(() => Control(file, FullFileSync), () => SyncAll(file), name);

    /// <summary>Makes the second call and returns false if the first is unsupported, but not if it fails.</summary>
    public static bool SyncWithFallback(Func<int> full, Func<int> fallback, string name)
    {
        while (full() != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            if (error is 22 or 25 or 45 or 102) // EINVAL, ENOTTY, ENOTSUP and EOPNOTSUPP on macOS.
            {
                Check(fallback, name);
                return false;
            }

            if (error != InterruptedError)
                throw CreateFailure("sync", name, error);
        }

        return true;
    }

    /// <summary>Opens a folder for syncing. Returns null on Windows, which has no call for this.</summary>
    public static SafeFileHandle? OpenFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            return null;

        SafeFileHandle folder = OpenExisting(path, OperatingSystem.IsLinux() ? ReadOnly | CloseOnExecLinux : ReadOnly);
        if (!folder.IsInvalid)
            return folder;

        int error = Marshal.GetLastPInvokeError();
        folder.Dispose();
        throw CreateFailure("open", path, error);
    }

    // After an interrupted sync, the call can be repeated. After any other failure, the operating system may have
    // dropped the changed pages, and the next sync would wrongly report success.
    private static void Check(Func<int> call, string name)
    {
        while (call() != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            if (error != InterruptedError)
                throw CreateFailure("sync", name, error);
        }
    }

    private static IOException CreateFailure(string call, string name, int error) =>
        new($"Could not {call} {name}: {Marshal.GetPInvokeErrorMessage(error)} (error {error}).");

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int SyncAll(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle OpenExisting(string path, int flags);
}
