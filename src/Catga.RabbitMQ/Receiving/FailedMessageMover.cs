using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using Catga.Telemetry;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Stores the copy that replaces a message, even if the target queue rejects it.</summary>
/// <remarks>
/// Requeuing the message would count as a delivery, and a queue can delete it at its delivery limit. So it returns to
/// the service's queue as a new message, which also lets the messages behind it pass.
/// </remarks>
internal sealed class FailedMessageMover(QueueTopology queues, TimeProvider clock,
    WorkLogger<FailedMessageMover> logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Lock _sync = new();
    private int _waitingCount;
    private string? _lastProblem;

    /// <summary>Why a message cannot be moved; null while no move is blocked.</summary>
    internal string? Problem
    {
        get
        {
            lock (_sync)
                return _waitingCount > 0 ? _lastProblem : null;
        }
    }

    /// <summary>Returns when the broker has confirmed the copy, in its queue or in that of the service.</summary>
    internal async Task MoveAsync(BrokerSession session, Publication copy, CancellationToken cancellationToken)
    {
        while (await TryPublishAsync(session, copy).ConfigureAwait(false) is { } refusal)
        {
            await PauseAsync(session, copy.RoutingKey, refusal, cancellationToken).ConfigureAwait(false);

            // A queue that was full rejects a channel's messages until it has ample room, but accepts a new channel.
            if (await TryPublishAsync(session, copy, isApart: true).ConfigureAwait(false) is null)
                return;

            Publication detour = MessageCopy.CreateDetour(copy, queues);
            if (await TryPublishAsync(session, detour).ConfigureAwait(false) is null)
            {
                // The queue has been deleted. The next session declares it again.
                if (refusal is PublishException { IsReturn: true })
                    session.End(refusal);
                return;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (refusal is PublishException { IsReturn: true } || session.Ended.IsCompleted)
                throw refusal;
        }
    }

    private static async Task<Exception?> TryPublishAsync(BrokerSession session, Publication copy, bool isApart = false)
    {
        try
        {
            if (isApart)
                await session.PublishIsolatedAsync(copy, requiresQueue: true).ConfigureAwait(false);
            else
                await session.PublishAsync(copy, requiresQueue: true, CancellationToken.None).ConfigureAwait(false);
            return null;
        }
        catch (Exception refusal) when (refusal is PublishException or OperationInterruptedException
            && session.Connection.IsOpen)
        {
            return refusal;
        }
    }

    // Shutdown shortens the delay, so that the message is still stored.
    private async Task PauseAsync(
        BrokerSession session, string queue, Exception refusal, CancellationToken cancellationToken)
    {
        string problem = $"The queue '{queue}' did not accept a failed message. " + refusal switch
        {
            PublishException { IsReturn: true } => "It does not exist.",
            PublishException => "It may be full.",
            _ => BrokerErrors.Describe(refusal),
        };
        lock (_sync)
        {
            _waitingCount++;
            if (problem != _lastProblem)
                RabbitMqLog.NotMoved(logger, problem);
            _lastProblem = problem;
        }

        await Task.WhenAny(session.Ended, Task.Delay(Pause, clock, cancellationToken)).ConfigureAwait(false);
        lock (_sync)
            _waitingCount--;
    }
}
