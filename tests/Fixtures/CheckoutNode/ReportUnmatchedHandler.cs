using Catga;

namespace CheckoutNode;

internal sealed record ReportUnmatched(Guid OrderId) : ICommand;

internal sealed class ReportUnmatchedHandler : IRequestHandler<ReportUnmatched>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReportUnmatched request, CancellationToken cancellationToken) =>
        new(CatgaError.Permanent($"Messages arrived for the order {request.OrderId}, but the order did not."));
}
