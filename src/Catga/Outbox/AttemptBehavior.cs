using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Outbox;

/// <summary>Undoes a failed handler before the behaviors inside its transaction see the failure.</summary>
/// <remarks>Such a behavior can retry the handler or return a fallback, and the transaction then commits.</remarks>
internal sealed class AttemptBehavior<TRequest, TResponse>(
    IAttemptRunner attempts, CommandScope commands, RuntimeWarnings? runtimeWarnings = null)
    : IPipelineBehavior<TRequest, TResponse>
{
    private readonly List<HandlerAttempt> _runningAttempts = [];
    private readonly AsyncLocal<HandlerAttempt?> _outer = new();
    private HandlerAttempt? _lastSuccess;

    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        HandlerAttempt attempt = new(typeof(TRequest), request!, commands.Context, _outer.Value);
        _outer.Value = attempt;
        try
        {
            if (Begin(attempt))
            {
                runtimeWarnings?.Warn(
                    WarningCode.HandlerRunsTwice,
                    $"A behavior runs the handler of {typeof(TRequest).Name} again while it is running or after it has "
                    + "succeeded, so its changes can be applied twice in one transaction. Give that behavior an order "
                    + "below BehaviorOrder.Transaction.");
            }

            CatgaResult<TResponse> result = attempt.HasOverlapped
                ? await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false)
                : await attempts.RunAsync(attempt, token => next.InvokeAsync(request, token), cancellationToken)
                    .ConfigureAwait(false);
            _lastSuccess = result.FindError(typeof(TRequest)) is null ? attempt : null;
            return result;
        }
        finally
        {
            lock (_runningAttempts)
                _runningAttempts.Remove(attempt);
        }
    }

    /// <summary>Returns whether the attempt repeats one that has not failed.</summary>
    private bool Begin(HandlerAttempt attempt)
    {
        lock (_runningAttempts)
        {
            List<HandlerAttempt> others = _runningAttempts.FindAll(attempt.IsSibling);
            others.ForEach(other => other.HasOverlapped = attempt.HasOverlapped = true);
            _runningAttempts.Add(attempt);
            return others.Append(_lastSuccess).Any(
                other => other is not null && attempt.IsSibling(other) && other.Request == attempt.Request);
        }
    }
}

/// <summary>Adds the behavior where the application has behaviors inside a transaction.</summary>
internal static class AttemptBehavior
{
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The type parameters have no requirements.")]
    internal static void AddTo(RouteCatalog catalog)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            catalog.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, KeptAttemptsCheck>());
            return;
        }

        catalog.Add(new OpenBehavior(typeof(AttemptBehavior<,>), ServiceLifetime.Scoped, int.MaxValue)
        {
            DependsOnChain = true,
            Applies = route => IsNeededFor(route, catalog),
        });
    }

    private static bool IsNeededFor(HandlerRoute route, RouteCatalog catalog) =>
        !route.IsInternal && catalog.BehaviorsOf(route, declaredOnly: true)
            .SkipWhile(part => !part.Is(typeof(TransactionalBehavior<,>)))
            .Any(part => part.Type.Assembly.GetName().Name
                is not ("Catga" or "Catga.EntityFrameworkCore" or "Catga.Store"));

    /// <summary>Reports the commands that lack the behavior, because Native AOT cannot create it.</summary>
    private sealed class KeptAttemptsCheck(RouteCatalog catalog) : IStartupCheck
    {
        public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
        {
            string commands = StartupReport.List(catalog.Routes.OfType<HandlerRoute>()
                .Where(route => IsNeededFor(route, catalog)).Select(route => TypeNames.Of(route.MessageType)));
            if (commands.Length > 0)
            {
                report.Add(
                    WarningCode.FailedAttemptsKept,
                    $"These commands have a behavior inside their transaction: {commands}. With Native AOT, if that "
                    + "behavior retries a failed handler or returns a fallback, the changes of the failed attempt are "
                    + "committed too. Give such a behavior an order below BehaviorOrder.Transaction. If no behavior "
                    + "does that, add CATGA7925 to Catga:NoWarn.");
            }

            return default;
        }
    }
}
