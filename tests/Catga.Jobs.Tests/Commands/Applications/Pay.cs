using Catga.Cluster;
using Catga.Store;

namespace Catga.Jobs.Tests.Commands.Applications;

[FromBus]
[MessageName(Name)]
internal sealed record Pay(Guid MessageId, int Amount) : ICommand, IIdentified
{
    internal const string Name = "bank.pay";
}

/// <summary>Books the payment in the store of the application, and then does what the test wants.</summary>
internal sealed class PayHandler(Script script, BankContext? database = null, IStoreTransaction? store = null)
    : IRequestHandler<Pay, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Pay request, CancellationToken cancellationToken)
    {
        database?.Add(new Booking { Amount = request.Amount });
        store?.Put($"bookings/{Guid.NewGuid()}", request.Amount);
        await script.RunAsync(cancellationToken);
        return Unit.Value;
    }
}

[FromBus]
[MessageName(Name)]
internal sealed record Paid(int Amount) : INotification
{
    internal const string Name = "bank.paid";
}

[FromBus]
[MessageName(Name)]
internal sealed record PaidLater(int Amount) : INotification
{
    internal const string Name = "bank.paid_later";
}

[Transactional]
[ForwardToLeader]
[HandlerName("books")]
internal sealed class PaidHandler(PayHandler books) : INotificationHandler<Paid>
{
    public async ValueTask HandleAsync(Paid notification, CancellationToken cancellationToken) =>
        _ = await books.HandleAsync(new(Guid.Empty, notification.Amount), cancellationToken);
}

[Transactional]
[ForwardToLeader]
[Background]
internal sealed class PaidLaterHandler(PayHandler books) : INotificationHandler<PaidLater>
{
    public async ValueTask HandleAsync(PaidLater notification, CancellationToken cancellationToken) =>
        _ = await books.HandleAsync(new(Guid.Empty, notification.Amount), cancellationToken);
}

/// <summary>What the handlers of all nodes do, and how often they have begun.</summary>
internal sealed class Script
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _runs;

    internal int Runs => Volatile.Read(ref _runs);

    internal Task Begun => _begun.Task;

    internal Exception? Failure { get; set; }

    /// <summary>How many of the first runs wait until they are cancelled, or until <see cref="LetEnd"/>.</summary>
    internal int WaitingRuns { get; set; }

    internal void LetEnd() => _mayEnd.TrySetResult();

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        int run = Interlocked.Increment(ref _runs);
        _begun.TrySetResult();
        if (Failure is not null)
            throw Failure;
        if (run <= WaitingRuns)
            await _mayEnd.Task.WaitAsync(cancellationToken);
    }
}
