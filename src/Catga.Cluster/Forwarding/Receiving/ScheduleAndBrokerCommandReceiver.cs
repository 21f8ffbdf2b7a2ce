using Catga.Cluster.Forwarding.Sending;
using Catga.Execution;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Handles commands of schedules and message brokers as if another node had sent them.</summary>
internal sealed class ScheduleAndBrokerCommandReceiver(
    IClusterCoordinator coordinator,
    CommandSerializer serializer,
    CommandTargets targets,
    CommandSender sender,
    LoopbackSender loopback,
    RecordedReplyPolicy recordedReplies)
    : ICommandReceiver, IEventForwarder
{
    public async ValueTask<CatgaResult<TResponse>> ReceiveAsync<TResponse>(
        IRequest<TResponse> command, CommandContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(context);
        context = CommandContext.CheckHeaders(context);
        if (serializer.Write(command, typeof(TResponse), context, out ForwardedCommand? written) is { } refusal)
            return refusal;

        CommandTarget? target = targets.Find(written!.Message);
        written.SendId ??= Guid.NewGuid();
        ForwardedCommandResponse response = target is { NeedsLeader: false }
            ? await loopback.SendAsync(
                recordedReplies.Apply(written, coordinator.Status.CommitIndex) with { IsForThisNode = true },
                cancellationToken).ConfigureAwait(false)
            : await sender.SendAsync(written, new(Leader: null), cancellationToken).ConfigureAwait(false);
        return serializer.Read<TResponse>(written, response);
    }

    public async ValueTask<CatgaResult<Unit>> SendAsync(
        CommandTarget handler, INotification message, CommandContext context, CancellationToken cancellationToken)
    {
        if (serializer.Write(message, typeof(Unit), context, out ForwardedCommand? written) is { } refusal)
            return refusal;

        ForwardedCommand command = written! with { Message = handler.Name, HasNoMessageId = true };
        return serializer.Read<Unit>(
            command, await sender.SendAsync(command, new(Leader: null), cancellationToken).ConfigureAwait(false));
    }
}
