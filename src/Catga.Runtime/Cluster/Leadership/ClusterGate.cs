using Catga.Cluster.Forwarding;
using Catga.Execution;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Leadership;

/// <summary>Takes a request to the leader, by following the steps that <see cref="GateDecision"/> chooses.</summary>
/// <remarks>The timeout limits the search for a leader. The time that a handler takes does not count.</remarks>
internal sealed class ClusterGate(
    IClusterCoordinator coordinator,
    IClusterForwarder forwarder,
    AdmissionReader admissions,
    LeaderCommandRunner runner,
    LeaderWaitQueue queue,
    HandlingNodes nodes,
    TimeSpan timeout,
    TimeProvider clock,
    ILogger logger) : IClusterGate
{
    // The store can detect a leader change before the rest of this node does.
    private static readonly TimeSpan DelayAfterLeaderChange = TimeSpan.FromMilliseconds(5);

    /// <summary>The requests that run on the owner of a key, even if their assembly asks for the leader.</summary>
    internal IReadOnlySet<Type>? RequestsForOwners { get; init; }

    internal IForwardabilityValidator? Check { get; } = (forwarder as IHasForwardabilityValidator)?.Check;

    public ValueTask<CatgaResult<TResponse>> HandleAsync<TRequest, TResponse, TNext>(
        TRequest request, TNext next, bool canForward, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (RequestsForOwners?.Contains(typeof(TRequest)) == true)
            return next.InvokeAsync(request, cancellationToken);

        var message = GatedMessage.Of<TRequest, TResponse>(request);
        (Admission admission, LeaderWork? sender) = admissions.Enter(message, canForward, cancellationToken);
        GateStep step = GateDecision.Decide(admission, role: default, canForward);
        if (step == GateStep.Continue)
            return next.InvokeAsync(request, cancellationToken);
        if (step == GateStep.Cancel)
            return ValueTask.FromCanceled<CatgaResult<TResponse>>(admissions.Lost);

        GatedSend<TRequest, TNext> send = runner.Prepare(request, next, message, canForward, timeout);
        if (step == GateStep.RunInTermOfSender)
            return RunInTermOfSenderAsync<TRequest, TResponse, TNext>(send, sender!, cancellationToken);
        if (admissions.IsForwardable(message, canForward))
            send = send with { IsSeparate = admissions.IsSeparate(message), Check = Check };
        return RouteAsync<TRequest, TResponse, TNext>(send, cancellationToken);
    }

    private static NodeRole RoleOf(ClusterStatus status, LeadershipTerm? term) =>
        term is not null ? term == status.UnconfirmedTerm ? NodeRole.UnconfirmedLeader : NodeRole.Leader
        : status.IsStateLost ? NodeRole.StateLost
        : status is { LeaderEndpoint: not null, IsSelf: false } ? NodeRole.Follower
        : NodeRole.WithoutLeader;

    private async ValueTask<CatgaResult<TResponse>> RunInTermOfSenderAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, LeaderWork sender, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (await sender.CheckAsync().ConfigureAwait(false) is { } fenced)
            return fenced;

        nodes.Record(coordinator.NodeId);
        CommandOutcome<TResponse> outcome = await runner
            .RunAsync<TRequest, TResponse, TNext>(send, sender.Term, cancellationToken).ConfigureAwait(false);
        return outcome.End == CommandOutcomeKind.NothingDone ? sender.Refuse() : outcome.Result;
    }

    /// <summary>Takes one step after the other, until one of them has the result.</summary>
    private async ValueTask<CatgaResult<TResponse>> RouteAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (send.Check?.CheckRequest(send.Request) is { } refusal)
            return refusal;

        long start = clock.GetTimestamp();
        bool hasRun = false;
        for (TimeSpan left = timeout; left > TimeSpan.Zero; left = timeout - clock.GetElapsedTime(start))
        {
            ClusterStatus status = coordinator.Status;
            LeadershipTerm? term = admissions.FindTerm(status);
            switch (GateDecision.Decide(Admission.None, RoleOf(status, term), send.CanForward))
            {
                case GateStep.ConfirmAndRun when !await term!.ConfirmAsync(left, clock, cancellationToken)
                    .ConfigureAwait(false):
                    break;
                case GateStep.Run or GateStep.ConfirmAndRun:
                    nodes.Record(status.NodeId);
                    long begun = clock.GetTimestamp();
                    CommandOutcome<TResponse> outcome = await runner
                        .RunAsync<TRequest, TResponse, TNext>(send, term!, cancellationToken).ConfigureAwait(false);
                    send.Check?.CheckLocalRun(send.Message.Type, send.Message.Wrapped, outcome.Result);
                    if (!MayRunAgain(outcome.End, send.CanForward, send.Request))
                        return outcome.Result;
                    hasRun |= outcome.WasRolledBack;
                    start += term!.Lost.IsCancellationRequested ? clock.GetTimestamp() - begun : 0;
                    if (coordinator.Status.IsSelf)
                        await Task.Delay(DelayAfterLeaderChange, clock, cancellationToken).ConfigureAwait(false);
                    break;
                case GateStep.Forward:
                    CatgaResult<TResponse> result = await ForwardAsync<TRequest, TResponse, TNext>(
                        send, status.LeaderEndpoint!, left, cancellationToken).ConfigureAwait(false);
                    if (!new LeaderIsHere(send.Context.CommandId).IsIn(result.Error))
                        return result;
                    if (clock.GetElapsedTime(start) >= timeout)
                        start = clock.GetTimestamp(); // The former leader has spent that time on the handler.
                    break;
                case GateStep.WaitForLeader:
                    if (await queue.WaitForHandOverAsync(status, cancellationToken).ConfigureAwait(false))
                        start = clock.GetTimestamp();
                    else if (await queue.WaitAsync(left, cancellationToken).ConfigureAwait(false) is null)
                        return ClusterErrors.NoLeader(status.NoLeaderReason);
                    break;
                case GateStep.RefuseForLostState:
                    return ClusterErrors.StateLost();
                default:
                    return hasRun
                        ? ClusterErrors.NoLeader("This node lost leadership, so the handler's changes were undone.")
                        : ClusterErrors.NotLeader(status.LeaderEndpoint);
            }
        }

        return ClusterErrors.NoLeader("The leader changed repeatedly.");
    }

    private static bool MayRunAgain(CommandOutcomeKind end, bool canForward, object request) =>
        end == CommandOutcomeKind.NothingDone
        || (end == CommandOutcomeKind.Unknown && canForward && request is IIdempotentRequest);

    private async ValueTask<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, string leader, TimeSpan left, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        CommandContext context = send.Context with { Timeout = left };
        try
        {
            return await forwarder.ForwardAsync<TRequest, TResponse>(send.Request, leader, context, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure)
            when (!ThrownByHandler.IsMarked(failure)
                && (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested))
        {
            ClusterLog.ForwarderFailed(logger, failure, send.Message.Type.Name, context.CommandId, leader);
            return ClusterErrors.OutcomeUnknown(context.CommandId, "The forwarder failed.");
        }
    }
}
