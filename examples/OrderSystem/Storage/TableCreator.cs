using System.Data.Common;

namespace OrderSystem.Storage;

/// <summary>Creates the database and its tables, before Catga checks them at startup.</summary>
/// <remarks>It never changes existing tables. In a real service, use migrations.</remarks>
internal sealed class TableCreator(IServiceScopeFactory scopes) : IHostedLifecycleService
{
    // Nodes that start together race twice: to create the database, and to create the tables.
    private const int Attempts = 3;

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        await using AsyncServiceScope scope = scopes.CreateAsyncScope();
        ShopContext context = scope.ServiceProvider.GetRequiredService<ShopContext>();
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await context.Database.EnsureCreatedAsync(cancellationToken);
                return;
            }
            catch (DbException) when (attempt < Attempts)
            {
                // The next attempt finds what the other node has created.
            }
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
