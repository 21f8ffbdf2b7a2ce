using Catga.Cluster;
using Catga.Dispatch;
using Catga.Startup;

namespace Catga.Outbox;

/// <summary>Runs the handler attempts of one scope, and notices those that overlap or repeat a success.</summary>
internal sealed class RunningAttempts(
    IAttemptRunner runner, CommandScope commands, RouteCatalog catalog, RuntimeWarnings? runtimeWarnings = null)
{
    private readonly List<HandlerAttempt> _running = [];
    private readonly AsyncLocal<HandlerAttempt?> _outer = new();
    private HandlerAttempt? _lastSuccess;

    internal async ValueTask<CatgaResult<TResponse>> RunAsync<TResponse>(
        Type requestType,
        object request,
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        CancellationToken cancellationToken)
    {
        HandlerAttempt attempt = new(requestType, request, commands.Context, _outer.Value);
        _outer.Value = attempt;
        try
        {
            if (Begin(attempt))
            {
                runtimeWarnings?.Warn(
                    WarningCode.HandlerRunsTwice,
                    $"A behavior runs the handler of {requestType.Name} again while it is running or after it has "
                    + "succeeded, so its changes can be applied twice in one transaction. Give that behavior an order "
                    + "below BehaviorOrder.Transaction.");
            }

            CatgaResult<TResponse> result = attempt.HasOverlapped
                ? await InvokeAsync(cancellationToken).ConfigureAwait(false)
                : await runner.RunAsync(attempt, InvokeAsync, cancellationToken).ConfigureAwait(false);
            _lastSuccess = result.FindError(requestType) is null ? attempt : null;
            return result;
        }
        finally
        {
            lock (_running)
                _running.Remove(attempt);
        }

        // A behavior can give the handler another token, as a timeout does.
        async ValueTask<CatgaResult<TResponse>> InvokeAsync(CancellationToken cancellationToken)
        {
            CatgaResult<TResponse> result = await handler(cancellationToken).ConfigureAwait(false);
            if (result.FindError(requestType) is null)
                CancellationRule.Check(catalog, requestType, cancellationToken);
            return result;
        }
    }

    /// <summary>Returns whether the attempt repeats one that has not failed.</summary>
    private bool Begin(HandlerAttempt attempt)
    {
        lock (_running)
        {
            List<HandlerAttempt> others = _running.FindAll(attempt.IsSibling);
            others.ForEach(other => other.HasOverlapped = attempt.HasOverlapped = true);
            _running.Add(attempt);
            return others.Append(_lastSuccess).Any(
                other => other is not null && attempt.IsSibling(other) && other.Request == attempt.Request);
        }
    }
}
