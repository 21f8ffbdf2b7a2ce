using Catga.EntityFrameworkCore.Tables;
using Catga.Starting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Gives the interceptors of Catga to each context that can take part in a handler's transaction.</summary>
/// <typeparam name="TContext">The class of a context. The application can have named its base class.</typeparam>
internal sealed class ContextInterceptors<TContext>(
    ApplicationDatabase database, IOptions<EntityFrameworkOptions> options, ChosenDefaults defaults)
    : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        bool isOwn = typeof(TContext).IsAssignableTo(database.ContextType);
        if (isOwn || options.Value.SharesTransaction)
        {
            optionsBuilder.AddInterceptors(
                serviceProvider.GetRequiredService<DomainEventInterceptor>(),
                serviceProvider.GetRequiredService<ConnectionGuard>());
        }

        if (isOwn)
        {
            optionsBuilder.AddInterceptors(
                serviceProvider.GetRequiredService<PostgresCommit>(), serviceProvider.GetRequiredService<RowCounts>());
            if (!defaults.AreStrict)
                optionsBuilder.AddInterceptors(serviceProvider.GetRequiredService<WriteWatch>());
        }
    }
}
