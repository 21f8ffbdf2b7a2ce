using Catga;
using Catga.Outbox;

namespace OrderSystem.Outbox;

/// <summary>Delivers a message again that could not be delivered before.</summary>
internal sealed record ReplayDeadLetter(Guid Id) : ICommand;

[NotTransactional]
internal sealed class ReplayDeadLetterHandler(IOutboxDeadLetters deadLetters) : IRequestHandler<ReplayDeadLetter>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReplayDeadLetter request, CancellationToken cancellationToken) =>
        deadLetters.ReplayAsync(request.Id, cancellationToken);
}
