using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>A notification with four handlers.</summary>
public sealed record FourHandlerNotification : INotification;

public sealed class FirstNotificationHandler : INotificationHandler<FourHandlerNotification>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask HandleAsync(FourHandlerNotification notification, CancellationToken cancellationToken) => default;
}

public sealed class SecondNotificationHandler : INotificationHandler<FourHandlerNotification>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask HandleAsync(FourHandlerNotification notification, CancellationToken cancellationToken) => default;
}

public sealed class ThirdNotificationHandler : INotificationHandler<FourHandlerNotification>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask HandleAsync(FourHandlerNotification notification, CancellationToken cancellationToken) => default;
}

public sealed class FourthNotificationHandler : INotificationHandler<FourHandlerNotification>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask HandleAsync(FourHandlerNotification notification, CancellationToken cancellationToken) => default;
}
