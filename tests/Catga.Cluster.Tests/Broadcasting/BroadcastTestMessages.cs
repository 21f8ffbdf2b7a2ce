namespace Catga.Cluster.Tests.Broadcasting;

/// <summary>A request that returns the name of the node that handles it.</summary>
internal sealed record Knock(Guid MessageId) : ICommand<string>, IIdentified;

[NotHandledOnce]
internal sealed class KnockHandler(Fakes.CallLog callLog, IClusterCoordinator cluster) : IRequestHandler<Knock, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Knock request, CancellationToken cancellationToken)
    {
        callLog.Write(request.MessageId.ToString());
        return new(cluster.NodeId);
    }
}

internal sealed record Rang(string Where, Guid MessageId = default) : INotification, IIdentified;

internal sealed class RangHandler(Fakes.CallLog callLog) : INotificationHandler<Rang>
{
    public ValueTask HandleAsync(Rang notification, CancellationToken cancellationToken)
    {
        callLog.Write(notification.Where);
        return ValueTask.CompletedTask;
    }
}
