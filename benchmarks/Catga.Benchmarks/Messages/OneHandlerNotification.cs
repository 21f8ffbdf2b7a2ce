using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>A notification with one handler.</summary>
public sealed record OneHandlerNotification : INotification;

public sealed class OnlyNotificationHandler : INotificationHandler<OneHandlerNotification>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask HandleAsync(OneHandlerNotification notification, CancellationToken cancellationToken) => default;
}
