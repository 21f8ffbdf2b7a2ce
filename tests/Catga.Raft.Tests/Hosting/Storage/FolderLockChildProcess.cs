using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Catga.Raft.Hosting.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Raft.Tests.Hosting.Storage;

/// <summary>
/// Runs when a test starts this program as a second process. It opens a folder and prints the result.
/// </summary>
internal static class FolderLockChildProcess
{
    public const string Variable = "CATGA_TEST_OPEN_STATE";

    // Runs before the program's entry point, which runs the tests.
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255:The 'ModuleInitializer' attribute should not be used in libraries", Justification = "It is a program.")]
    internal static void Run()
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { } path)
            return;

        try
        {
            NodeStorage.OnDisk(path, TemporaryStateFolder.Self.Node, TemporaryStateFolder.Small, NullLogger.Instance).Dispose();
            Environment.Exit(0);
        }
        catch (NodeStorageException exception)
        {
            Console.Error.Write(exception.Message);
            Environment.Exit(1);
        }
    }
}
