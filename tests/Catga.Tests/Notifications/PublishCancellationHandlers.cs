namespace Catga.Tests.Notifications;

/// <summary>Tells each of its two handlers how to use the cancellation token.</summary>
internal sealed record Alarm(Func<CancellationToken, Task> First, Func<CancellationToken, Task> Second) : INotification;

[HandlerOrder(1)]
internal sealed class FirstToAlarm(CallLog callLog) : INotificationHandler<Alarm>
{
    public async ValueTask HandleAsync(Alarm notification, CancellationToken cancellationToken)
    {
        callLog.Note("first");
        await notification.First(cancellationToken);
    }
}

[HandlerOrder(2)]
internal sealed class SecondToAlarm(CallLog callLog) : INotificationHandler<Alarm>
{
    public async ValueTask HandleAsync(Alarm notification, CancellationToken cancellationToken)
    {
        callLog.Note("second");
        await notification.Second(cancellationToken);
    }
}

[HandlerOrder(3)]
internal sealed class ThirdToAlarm(CallLog callLog) : INotificationHandler<Alarm>
{
    public ValueTask HandleAsync(Alarm notification, CancellationToken cancellationToken)
    {
        callLog.Note("third");
        return default;
    }
}

[NotRegistered]
internal sealed class FourthToAlarm(CallLog callLog) : INotificationHandler<Alarm>
{
    public ValueTask HandleAsync(Alarm notification, CancellationToken cancellationToken)
    {
        callLog.Note("fourth");
        return default;
    }
}
