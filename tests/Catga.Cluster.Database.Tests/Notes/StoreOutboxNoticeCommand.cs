using System.Collections.Concurrent;
using Catga.Outbox;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>Stores a message on the node that gets the command.</summary>
public sealed record SendNotice(int Number) : ICommand;

[Transactional]
[UsesOutbox]
internal sealed class SendNoticeHandler(IOutbox outbox) : IRequestHandler<SendNotice>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(SendNotice request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Notice(request.Number));
        return new(CatgaResult.Success());
    }
}

/// <summary>The message.</summary>
public sealed record Notice(int Number) : INotification;

/// <summary>The messages that a node has handled.</summary>
internal sealed class HandledNotices
{
    public ConcurrentQueue<int> Numbers { get; } = [];
}

internal sealed class NoticeHandler(HandledNotices? handled = null) : INotificationHandler<Notice>
{
    public ValueTask HandleAsync(Notice notification, CancellationToken cancellationToken)
    {
        handled?.Numbers.Enqueue(notification.Number);
        return default;
    }
}
