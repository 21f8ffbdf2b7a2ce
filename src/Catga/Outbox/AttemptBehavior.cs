using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Starting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Outbox;

/// <summary>Undoes a failed handler before the behaviors inside its transaction see the failure.</summary>
/// <remarks>Such a behavior can retry the handler or return a fallback, and the transaction then commits.</remarks>
internal sealed class AttemptBehavior<TRequest, TResponse>(
    IAttemptRunner attempts, CommandScope commands, Pitfalls? pitfalls = null) : IPipelineBehavior<TRequest, TResponse>
{
    private (HandlerContext? Context, object? Request) _lastSuccess;

    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        (HandlerContext context, object boxed) = (commands.Context, request!);
        if (ReferenceEquals(_lastSuccess.Context, context) && ReferenceEquals(_lastSuccess.Request, boxed))
        {
            pitfalls?.Warn($"A behavior runs the handler of {typeof(TRequest).Name} again after it has succeeded, so "
                + "its changes are made twice in one transaction. To retry after the failure of another behavior, give "
                + "the retry an order below BehaviorOrder.Transaction.");
        }

        Action? discardMessages = (context.OutboxSession as OutboxSession)?.CreateSavepoint(typeof(TRequest));
        CatgaResult<TResponse> result = await attempts.RunAsync(
            typeof(TRequest), boxed, token => next.InvokeAsync(request, token), discardMessages, cancellationToken)
            .ConfigureAwait(false);
        _lastSuccess = result.FindError(typeof(TRequest)) is null ? (context, boxed) : default;
        return result;
    }
}

/// <summary>Runs a handler in the current transaction of a store, and undoes its changes if it fails.</summary>
internal interface IAttemptRunner
{
    /// <summary>Runs one attempt.</summary>
    /// <param name="requestType">The type of the request.</param>
    /// <param name="request">The request, which can carry entities.</param>
    /// <param name="handler">Calls the handler.</param>
    /// <param name="onUndone">Called if the changes were undone.</param>
    /// <param name="cancellationToken">The token of the handler.</param>
    ValueTask<CatgaResult<TResponse>> RunAsync<TResponse>(
        Type requestType,
        object request,
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        Action? onUndone,
        CancellationToken cancellationToken);
}

/// <summary>Adds the behavior where the application has behaviors inside a transaction.</summary>
internal static class AttemptBehavior
{
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The type parameters have no requirements.")]
    internal static void AddTo(RouteCatalog catalog)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        OpenBehavior? attempt = null;
        attempt = new(typeof(AttemptBehavior<,>), ServiceLifetime.Scoped, int.MaxValue)
        {
            Applies = route => !route.IsInternal && catalog.BehaviorsOf(route, except: attempt)
                .SkipWhile(part => !part.Is(typeof(TransactionalBehavior<,>)))
                .Any(part => part.Type.Assembly.GetName().Name
                    is not ("Catga" or "Catga.EntityFrameworkCore" or "Catga.Store")),
        };
        catalog.Add(attempt);
    }
}
