using Catga.Tests.Lifetimes;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Notifications;

internal sealed record NobodyListens(int Number) : INotification;

internal readonly record struct NobodyListensStruct : INotification;

/// <summary>A notification, its base class and its interface, each with handlers.</summary>
internal abstract record Payment(int Amount) : INotification;

internal interface IForAccounting : INotification
{
    int Amount { get; }
}

internal sealed record Paid(int Amount) : Payment(Amount), IForAccounting;

internal sealed record Refunded(int Amount) : Payment(Amount);

internal record Charged(int Amount) : Payment(Amount);

internal sealed record ChargedTwice(int Amount) : Charged(Amount);

internal readonly record struct Donated(int Amount) : IForAccounting;

internal sealed class PaidHandler(CallLog callLog) : INotificationHandler<Paid>
{
    public ValueTask HandleAsync(Paid notification, CancellationToken cancellationToken)
    {
        callLog.Note($"paid {notification.Amount}");
        return default;
    }
}

internal sealed class PaymentHandler(CallLog callLog) : INotificationHandler<Payment>
{
    public ValueTask HandleAsync(Payment notification, CancellationToken cancellationToken)
    {
        callLog.Note($"payment {notification.Amount}");
        return default;
    }
}

internal sealed class AccountingHandler(CallLog callLog) : INotificationHandler<IForAccounting>
{
    public ValueTask HandleAsync(IForAccounting notification, CancellationToken cancellationToken)
    {
        callLog.Note($"accounting {notification.Amount}");
        return default;
    }
}

/// <summary>
/// Handles the notification, its base class and its interface. Only the method with the most specific type must run.
/// </summary>
[HandlerOrder(1)]
internal sealed class EveryPaymentHandler(CallLog callLog) :
    INotificationHandler<Payment>, INotificationHandler<Paid>, INotificationHandler<IForAccounting>
{
    ValueTask INotificationHandler<IForAccounting>.HandleAsync(
        IForAccounting notification, CancellationToken cancellationToken) => Note("every accounting");

    ValueTask INotificationHandler<Paid>.HandleAsync(Paid notification, CancellationToken cancellationToken) =>
        Note("every paid");

    ValueTask INotificationHandler<Payment>.HandleAsync(Payment notification, CancellationToken cancellationToken) =>
        Note("every payment");

    private ValueTask Note(string line)
    {
        callLog.Note(line);
        return default;
    }
}

internal sealed class DonatedHandler(CallLog callLog) : INotificationHandler<Donated>
{
    public ValueTask HandleAsync(Donated notification, CancellationToken cancellationToken)
    {
        callLog.Note($"donated {notification.Amount}");
        return default;
    }
}

/// <summary>Handles all notifications. It is registered by hand, so that it does not run in other tests.</summary>
[NotRegistered]
internal sealed class EverythingHandler(CallLog callLog) : INotificationHandler<INotification>
{
    public ValueTask HandleAsync(INotification notification, CancellationToken cancellationToken)
    {
        callLog.Note("everything");
        return default;
    }
}

/// <summary>Has four handlers. Their order is different from the order of their names.</summary>
internal sealed record Lined : INotification;

[HandlerOrder(2)]
internal sealed class ALastInLine(CallLog callLog) : LinedHandler("last", callLog);

internal sealed class BSecondInLine(CallLog callLog) : LinedHandler("second", callLog);

internal sealed class CThirdInLine(CallLog callLog) : LinedHandler("third", callLog);

[HandlerOrder(-1)]
internal sealed class DFirstInLine(CallLog callLog) : LinedHandler("first", callLog);

internal abstract class LinedHandler(string name, CallLog callLog) : INotificationHandler<Lined>
{
    public ValueTask HandleAsync(Lined notification, CancellationToken cancellationToken)
    {
        callLog.Note(name);
        return default;
    }
}

[NotRegistered]
internal sealed class LinedByHand(CallLog callLog) : LinedHandler("by hand", callLog);

/// <summary>Has two handlers that use a scoped service.</summary>
internal sealed record Connected(List<Connection> Used) : INotification;

internal sealed class FirstToConnect(IServiceProvider services) : INotificationHandler<Connected>
{
    public ValueTask HandleAsync(Connected notification, CancellationToken cancellationToken)
    {
        notification.Used.Add(services.GetRequiredService<Connection>());
        return default;
    }
}

internal sealed class SecondToConnect(IServiceProvider services) : INotificationHandler<Connected>
{
    public async ValueTask HandleAsync(Connected notification, CancellationToken cancellationToken)
    {
        await Task.Yield();
        notification.Used.Add(services.GetRequiredService<Connection>());
        Assert.All(notification.Used, connection => Assert.True(connection.IsOpen));
    }
}
