using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Gives the interceptors of Catga to each context that can take part in a handler's transaction.</summary>
/// <typeparam name="TContext">The context type. The application may have given Catga its base class.</typeparam>
internal sealed class ContextInterceptors<TContext>(ApplicationDatabase database)
    : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        optionsBuilder.AddInterceptors(
            serviceProvider.GetRequiredService<StatementEnlistmentInterceptor>(),
            serviceProvider.GetRequiredService<TransactionOwnershipInterceptor>(),
            serviceProvider.GetRequiredService<DomainEventInterceptor>(),
            serviceProvider.GetRequiredService<ConnectionLossInterceptor>());
        if (!typeof(TContext).IsAssignableTo(database.ContextType))
            return;

        optionsBuilder.AddInterceptors(
            serviceProvider.GetRequiredService<RowCountInterceptor>(),
            serviceProvider.GetRequiredService<IsolationResetInterceptor>(),
            serviceProvider.GetRequiredService<LeaderConnectionInterceptor>(),
            serviceProvider.GetRequiredService<CommitFenceInterceptor>());

        // Entity Framework rejects a logger factory if the application has set an internal service provider.
        if (optionsBuilder.Options.GetExtension<CoreOptionsExtension>() is { InternalServiceProvider: null } core)
        {
            optionsBuilder.UseLoggerFactory(new QuietLoggerFactory(
                core.LoggerFactory ?? serviceProvider.GetRequiredService<ILoggerFactory>(), database));
        }
    }
}
