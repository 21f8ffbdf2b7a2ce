using System.Runtime.CompilerServices;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Fails a command if a behavior outside its transaction reports a resolved conflict as a success.</summary>
/// <remarks>Inside the transaction, the commit makes the same check.</remarks>
internal sealed class ResolvedConflictBehavior<TRequest, TResponse>(ScopeContexts scope)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        int earlier = scope.ConflictCount;
        try
        {
            CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            if (scope.ConflictCount > earlier && result.FindError(typeof(TRequest)) is null)
                scope.Conflicts!.RequireNoneResolved(earlier);
            return result;
        }
        finally
        {
            if (scope.ConflictCount > earlier)
                scope.Conflicts!.EndRefused(earlier);
        }
    }
}

/// <summary>Adds the behavior where the application has behaviors outside a transaction.</summary>
internal static class ResolvedConflictBehavior
{
    internal static void AddTo(RouteCatalog catalog)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        catalog.Add(new OpenBehavior(
            typeof(ResolvedConflictBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.ResolvedConflict)
        {
            DependsOnChain = true,
            Applies = route => !route.IsInternal && catalog.BehaviorsOf(route, declaredOnly: true).Reverse()
                .SkipWhile(part => !part.Is(typeof(TransactionalBehavior<,>)))
                .Any(part => !CatgaPackages.Contain(part.Type)),
        });
    }
}
