using System.Diagnostics;
using Catga;
using Catga.Jobs;

namespace WorkNode;

/// <summary>An event whose handler needs a service that is down.</summary>
[MessageName("hopeless")]
internal sealed record Hopeless(string Text, string Filling) : INotification;

[NotRegistered]
internal sealed class HopelessHandler : INotificationHandler<Hopeless>
{
    public async ValueTask HandleAsync(Hopeless notification, CancellationToken cancellationToken)
    {
        using PeriodicTimer call = new(TimeSpan.FromSeconds(1));
        await call.WaitForNextTickAsync(cancellationToken);
        throw new HttpRequestException("The service is down.");
    }
}

[MessageName("parcel")]
internal sealed record Parcel(string Text, string Filling) : INotification;

[NotRegistered]
internal sealed class ParcelHandler(WorkContext context, Script script) : INotificationHandler<Parcel>
{
    public async ValueTask HandleAsync(Parcel notification, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(20));
        await work.WaitForNextTickAsync(cancellationToken);
        context.Add(new Effect(Guid.NewGuid(), notification.Text, script.Replica, began, Stopwatch.GetTimestamp()));
        await context.SaveChangesAsync(cancellationToken);
    }
}

[MessageName("notice")]
internal sealed record Notice(string Text, string Filling = "") : INotification;

[NotRegistered]
internal sealed class NoticeHandler(Work work, WorkContext context) : INotificationHandler<Notice>
{
    public async ValueTask HandleAsync(Notice notification, CancellationToken cancellationToken)
    {
        _ = await work.DoAsync(notification.Text, hasEffect: true, cancellationToken);
        await context.SaveChangesAsync(cancellationToken);
    }
}

/// <summary>Gets two event types as runs.</summary>
[NotRegistered]
[Background]
internal sealed class ArchiveHandler(Work work) : INotificationHandler<Notice>, INotificationHandler<Parcel>
{
    public async ValueTask HandleAsync(Notice notification, CancellationToken cancellationToken) =>
        _ = await work.DoAsync($"archive {notification.Text}", hasEffect: true, cancellationToken);

    public ValueTask HandleAsync(Parcel notification, CancellationToken cancellationToken) =>
        HandleAsync(new Notice(notification.Text), cancellationToken);
}
