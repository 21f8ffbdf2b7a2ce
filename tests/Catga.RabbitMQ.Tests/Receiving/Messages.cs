using Catga.Cluster;
using Catga.Messaging;
using Catga.Outbox;
using Catga.RabbitMQ.Tests.Broker;

namespace Catga.RabbitMQ.Tests.Receiving;

/// <summary>A command that another service sends.</summary>
[FromBus]
[MessageName("bank.paid")]
internal sealed record MarkPaid(int OrderId) : ICommand;

/// <summary>Lets a test decide how many attempts fail, and how long the others take.</summary>
internal sealed class Bank
{
    private int _failures;

    /// <summary>Completes when the test lets the handlers continue.</summary>
    internal Task Opening { get; init; } = Task.CompletedTask;

    internal int Failures
    {
        init => _failures = value;
    }

    internal bool Fails() => Interlocked.Decrement(ref _failures) >= 0;

    internal void Repair() => Volatile.Write(ref _failures, 0);
}

internal sealed class MarkPaidHandler(CommandScope commands, Bank bank, HandlerCallRecorder callLog)
    : IRequestHandler<MarkPaid, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(MarkPaid request, CancellationToken cancellationToken)
    {
        CommandContext context = commands.Current!;
        if (bank.Fails())
        {
            callLog.Write("failed");
            return new(CatgaError.Unavailable("The bank is closed."));
        }

        callLog.Write($"{request.OrderId} {context.CommandId} from {context.Caller} in {context.Origin}");
        return new(Unit.Value);
    }
}

[FromBus]
[MessageName("bank.closed")]
internal sealed record MonthClosed(string Month) : INotification;

internal sealed class MonthClosedHandler(ReceivedMessage message, HandlerCallRecorder callLog) : INotificationHandler<MonthClosed>
{
    public ValueTask HandleAsync(MonthClosed notification, CancellationToken cancellationToken)
    {
        callLog.Write($"{notification.Month} {message.Id}");
        return default;
    }
}

/// <summary>A message that the service sends to itself.</summary>
[FromBus]
internal sealed record Reminder(int Number) : INotification;

internal sealed class ReminderHandler(Bank bank, HandlerCallRecorder callLog) : INotificationHandler<Reminder>
{
    public ValueTask HandleAsync(Reminder notification, CancellationToken cancellationToken)
    {
        if (bank.Fails())
        {
            callLog.Write("failed");
            throw new InvalidOperationException("The bank is closed.");
        }

        callLog.Write($"{notification.Number}");
        return default;
    }
}

internal sealed record Remind(int Number) : ICommand;

[UsesOutbox]
internal sealed class RemindHandler(IOutbox outbox) : IRequestHandler<Remind, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Reminder(request.Number));
        return new(Unit.Value);
    }
}

[FromBus]
[MessageName("bank.endless")]
internal sealed record Endless : ICommand;

internal sealed class EndlessHandler : IRequestHandler<Endless, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Endless request, CancellationToken cancellationToken)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        return Unit.Value;
    }
}
