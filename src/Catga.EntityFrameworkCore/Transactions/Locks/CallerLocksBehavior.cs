using System.Runtime.CompilerServices;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Lets a caller with a transaction wait for its key in the database, and not in this process.</summary>
/// <remarks>The key's holder may be waiting for the caller's locks, and only the database detects that.</remarks>
internal sealed class CallerLocksBehavior<TRequest, TResponse>(TransactionServices shared, IServiceProvider scope)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (shared.Callers.Find(scope) is { } context)
            shared.Commands.Context = shared.Commands.Context with { Transaction = context };
        return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>Registers the behavior for the handlers with <see cref="OneAtATimeAttribute"/>.</summary>
internal static class CallerLocksBehavior
{
    internal static void AddTo(RouteCatalog catalog)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        catalog.Add(new OpenBehavior(
            typeof(CallerLocksBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.CallerLocks)
        {
            Applies = route => catalog.HandlersOf(route).First().Find<OneAtATimeAttribute>() is not null,
        });
    }
}
