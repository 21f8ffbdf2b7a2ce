namespace Catga.Compare.Load.Application;

/// <summary>A command with an idempotency key, which stores nothing but its reply.</summary>
internal sealed record ConfirmOrder(Guid MessageId, long Number) : ICommand, IIdentified;

internal sealed class ConfirmOrderHandler : IRequestHandler<ConfirmOrder>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ConfirmOrder request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}
