using Catga.Cluster;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Creates the scopes for Catga's own database work, and waits for them when the host is disposed.</summary>
/// <remarks>
/// Some work has no caller that awaits it, such as a count for the dashboard or a canceled heartbeat. Without the wait,
/// it could open a connection after the host is gone, and so recreate a SQLite file that the application has deleted.
/// The container first disposes the services that depend on this one, which cancels their work.
/// </remarks>
internal sealed class DatabaseScopes(IServiceScopeFactory scopes) : IDisposable, IAsyncDisposable
{
    // An unresponsive database must not keep the process from exiting.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(3);

    private readonly AdmittedWork _open = new(CancellationToken.None);

    internal AsyncServiceScope Open(Type contextType, out DbContext context)
    {
        // Counted first, so that either the disposal waits or the container refuses the scope.
        IDisposable count = _open.Enter();
        try
        {
            AsyncServiceScope scope = scopes.CreateAsyncScope();
            context = (DbContext?)scope.ServiceProvider.GetService(contextType) ?? throw new InvalidOperationException(
                $"The context {contextType.Name} is not registered. Call AddDbContext<{contextType.Name}>() when you "
                + "register services.");
            return new(new CountedScope(scope, count));
        }
        catch (Exception)
        {
            count.Dispose();
            throw;
        }
    }

    public void Dispose() => _open.WhenIdleAsync().Wait(LongestWait);

    public async ValueTask DisposeAsync() => await _open.WhenIdleAsync().WaitAsync(LongestWait, TimeProvider.System)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private sealed class CountedScope(AsyncServiceScope scope, IDisposable count) : IServiceScope, IAsyncDisposable
    {
        public IServiceProvider ServiceProvider => scope.ServiceProvider;

        public void Dispose()
        {
            using (count)
                scope.Dispose();
        }

        public async ValueTask DisposeAsync()
        {
            using (count)
                await scope.DisposeAsync().ConfigureAwait(false);
        }
    }
}
