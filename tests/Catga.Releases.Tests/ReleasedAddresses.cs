using Catga.TestKit.Waiting;

namespace Catga.Releases.Tests;

/// <summary>
/// The addresses of the nodes that made the test data. The data contains them, so only one test run can use them at a
/// time. Each is a loopback address of its own, on a port that no other test uses.
/// </summary>
public sealed class ReleasedAddresses : IAsyncLifetime
{
    private static readonly TimeSpan LongestRun = TimeSpan.FromMinutes(20);

    private FileStream? _lock;

    /// <summary>The address of a node. <c>eng/make-release-fixtures</c> has the same addresses.</summary>
    /// <param name="number">The number of the node, from 0.</param>
    public Uri this[int number] => new($"http://127.0.18.{number + 1}:11800");

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Other systems have one loopback address only.");
        string path = Path.Combine(Path.GetTempPath(), "catga-released-addresses.lock");
        _lock = await Poll.UntilAsync(
            "no other test run uses the addresses", () => Task.FromResult(TryOpen(path)), LongestRun);
    }

    public async ValueTask DisposeAsync()
    {
        if (_lock is not null)
            await _lock.DisposeAsync();
    }

    private static FileStream? TryOpen(string path)
    {
        try
        {
            // The file can belong to another user. The lock needs only the right to read it.
            return new FileStream(path, File.Exists(path) ? FileMode.Open : FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
