namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Asks the leader to look for new messages in the outbox.</summary>
[MessageName("catga.read-outbox.v1")]
internal sealed record ReadOutbox : ICommand;

internal sealed class ReadOutboxHandler(OutboxWatch watch) : IRequestHandler<ReadOutbox>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReadOutbox request, CancellationToken cancellationToken)
    {
        watch.Changed.Fire();
        return new(CatgaResult.Success());
    }
}
