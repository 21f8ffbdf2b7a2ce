using Catga.TestKit.Waiting;

namespace Catga.TestKit.Scheduling;

/// <summary>Makes the projects that <c>dotnet test</c> or an IDE starts together run one after the other.</summary>
/// <remarks>A busy project would starve the nodes of another one. <c>eng/test</c> has its own schedule.</remarks>
public sealed class SequentialTestProjectFixture : IAsyncLifetime
{
    private FileStream? _lock;

    public async ValueTask InitializeAsync()
    {
        // Microsoft.Testing.Platform passes this option.
        if (Environment.GetCommandLineArgs().Contains("--server", StringComparer.Ordinal))
            _lock = await MachineLock.AcquireAsync("catga-test-project", TimeSpan.FromHours(2));
    }

    public ValueTask DisposeAsync() => _lock?.DisposeAsync() ?? default;
}
