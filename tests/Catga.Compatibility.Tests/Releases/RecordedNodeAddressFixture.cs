using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// The addresses of the nodes that made the test data. The data contains them, so only one test run can use them at a
/// time. Each is a loopback address of its own, on a port that no other test uses.
/// </summary>
public sealed class RecordedNodeAddressFixture : IAsyncLifetime
{
    private static readonly TimeSpan LongestRun = TimeSpan.FromMinutes(20);

    private FileStream? _lock;

    /// <summary>The address of a node. <c>eng/tools/make-release-fixtures</c> has the same addresses.</summary>
    /// <param name="number">The number of the node, from 0.</param>
    public Uri this[int number] => new($"http://127.0.18.{number + 1}:11800");

    public async ValueTask InitializeAsync()
    {
        PlatformSkip.SkipOnMacOS("macOS has only one IPv4 loopback address.");
        _lock = await MachineLock.AcquireAsync("catga-released-addresses", LongestRun);
    }

    public async ValueTask DisposeAsync()
    {
        if (_lock is not null)
            await _lock.DisposeAsync();
    }
}
