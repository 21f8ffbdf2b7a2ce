using Catga;
using Catga.Jobs;

namespace CheckoutNode;

internal sealed record ReportUnmatched(Guid OrderId) : ICommand;

internal sealed record StopStep(Guid RunId) : ICommand;

internal sealed class CheckoutTimeouts(IJobScheduler jobs) : IRequestHandler<ReportUnmatched>, IRequestHandler<StopStep>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReportUnmatched request, CancellationToken cancellationToken) =>
        new(CatgaError.Permanent($"Messages arrived for the order {request.OrderId}, but the order did not."));

    public async ValueTask<CatgaResult<Unit>> HandleAsync(StopStep request, CancellationToken cancellationToken)
    {
        // If the step has just ended, the call returns an error, and the step's own event is on its way.
        _ = await jobs.StopRunAsync(request.RunId, cancellationToken);
        return Unit.Value;
    }
}
