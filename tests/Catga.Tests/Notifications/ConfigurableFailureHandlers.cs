namespace Catga.Tests.Notifications;

/// <summary>How a handler ends: immediately or after an await, with or without an exception.</summary>
public enum Ending
{
    Done,
    ThrowsAtOnce,
    FailedTask,
    DoneLate,
    ThrowsLate,
}

/// <summary>Tells each of its three handlers how to end.</summary>
internal sealed record Storm(Ending First, Ending Second, Ending Third) : INotification
{
    internal ValueTask EndAsync(Ending ending, string name, CallLog callLog)
    {
        callLog.Note(name + " starts");
        return ending switch
        {
            Ending.Done => default,
            Ending.ThrowsAtOnce => throw new InvalidOperationException(name),
            Ending.FailedTask => ValueTask.FromException(new InvalidOperationException(name)),
            _ => EndLateAsync(ending == Ending.ThrowsLate, name, callLog),
        };
    }

    private static async ValueTask EndLateAsync(bool fails, string name, CallLog callLog)
    {
        await Task.Yield();
        callLog.Note(name + " goes on");
        if (fails)
            throw new InvalidOperationException(name);
    }
}

[HandlerOrder(1)]
internal sealed class FirstInStorm(CallLog callLog) : INotificationHandler<Storm>
{
    public ValueTask HandleAsync(Storm notification, CancellationToken cancellationToken) =>
        notification.EndAsync(notification.First, "first", callLog);
}

[HandlerOrder(2)]
internal sealed class SecondInStorm(CallLog callLog) : INotificationHandler<Storm>
{
    public ValueTask HandleAsync(Storm notification, CancellationToken cancellationToken) =>
        notification.EndAsync(notification.Second, "second", callLog);
}

[HandlerOrder(3)]
internal sealed class ThirdInStorm(CallLog callLog) : INotificationHandler<Storm>
{
    public ValueTask HandleAsync(Storm notification, CancellationToken cancellationToken) =>
        notification.EndAsync(notification.Third, "third", callLog);
}

/// <summary>When this handler is registered by hand, the loop is used instead of the generated chain.</summary>
[NotRegistered]
internal sealed class FourthInStorm(CallLog callLog) : INotificationHandler<Storm>
{
    public ValueTask HandleAsync(Storm notification, CancellationToken cancellationToken) =>
        notification.EndAsync(Ending.Done, "fourth", callLog);
}
