using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.KeyedTasks;
using Catga.Execution;
using Catga.Startup;

namespace Catga.Cluster.Owners;

/// <summary>Sends requests to the owners of their keys.</summary>
/// <remarks>
/// A request for a key of this node takes the same path, without the network. So its handler has the same scope,
/// transaction, deadline and errors, whichever node owns the key.
/// </remarks>
internal sealed class KeyOwnerRouter(
    ForwardToOwnerAttributeReader attributes,
    OwnerDirectory directory,
    OwnedKeys owned,
    HttpClusterForwarder forwarder,
    CommandScope commands,
    CommandCallerResolver caller,
    CommandTargets targets,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    RuntimeWarnings? runtimeWarnings = null)
    : IKeyOwnerRouter
{
    private readonly TimeSpan _timeout = cluster.Value.Forwarding.Timeout;

    public ValueTask<CatgaResult<TResponse>>? SendUnlessAdmitted<TResponse>(
        object request, Type messageType, CancellationToken cancellationToken)
    {
        RunningCommand? running = commands.Running;
        bool isItself = running?.MessageType == messageType && running.Is(request);
        if (isItself && running!.Owner is not null)
            return null;

        OwnerRoutingRule rule = attributes.GetRule(messageType);
        string? key = rule.KeyOf(request);
        if (KeySourceCache.FindFault(key) is { } fault)
        {
            return new ValueTask<CatgaResult<TResponse>>(CatgaError.Invalid(
                $"{messageType.Name} was not sent, because its {rule.Member.Name} is not a valid key: {fault}."));
        }

        // A handler's request to its own key runs under the handler's admission. Otherwise, a hand-over would deadlock.
        IOwnerRoute route = directory.RouteTo(rule, key!);
        if (running?.Owner?.Resource == route.Resource)
            return null;
        CheckSendToOwnKey(rule, route, messageType, cancellationToken);

        if (commands.Context is { Transaction: not null } or { SenderHasTransaction: true }
            && targets.Find(messageType) is { IsTransactional: true })
        {
            runtimeWarnings?.Warn(
                WarningCode.OwnerCommitsSeparately,
                $"A transaction sends {messageType.Name}, which commits separately on the owner of its key. A rollback "
                + "does not undo it, and it waits for the sender's locks, which with SQLite cover the whole database. "
                + "Enqueue the command, or send it after the commit.");
        }

        // The owner can change data even if the sender's own transaction does not commit.
        running?.Reach(CommandProgress.MayHaveChangedData);
        CommandContext context = isItself ? PassOn(running!) : CommandContext.Of(request, _timeout, caller, clock);
        Destination destination = new(Leader: null, Owner: route);
        return forwarder.Check.CheckRequest(request) is { } refusal
            ? new ValueTask<CatgaResult<TResponse>>(refusal)
            : new(SendAsync<TResponse>(request, destination, context, cancellationToken));
    }

    private async Task<CatgaResult<TResponse>> SendAsync<TResponse>(
        object request, Destination destination, CommandContext context, CancellationToken cancellationToken) =>
        request is not IQuery<TResponse> && commands.ActiveLeaderWork is { } work
        && await work.CheckAsync().ConfigureAwait(false) is { } fenced
            ? fenced
            : await forwarder.SendAsync<TResponse>(request, destination, context, cancellationToken)
                .ConfigureAwait(false);

    private void CheckSendToOwnKey(
        OwnerRoutingRule rule, IOwnerRoute route, Type messageType, CancellationToken cancellationToken)
    {
        KeyedTaskTransition transition = owned.FindTransitionOfCaller(route.Resource);
        if (transition == KeyedTaskTransition.Loading)
        {
            throw new InvalidOperationException(
                $"{rule.Type.Name}.LoadAsync sends {messageType.Name} to its own key, which accepts no commands until "
                + "that method completes. Send the command from RunAsync.");
        }

        // This is only a warning, because a send that the task does not await reaches the next owner.
        if (transition == KeyedTaskTransition.Stopping && !cancellationToken.IsCancellationRequested)
        {
            runtimeWarnings?.Warn(
                WarningCode.StoppingTaskSendsToOwnKey,
                $"{rule.Type.Name} sends {messageType.Name} to its own key while it stops. The key accepts no commands "
                + "until the task has ended, so awaiting the command delays the key's move and can time out. Save "
                + "directly, or enqueue the command.");
        }
    }

    // A job or a bus repeats its command with the same ID, under which the owner records the reply.
    private CommandContext PassOn(RunningCommand received) => received.Context with
    {
        Timeout = received.Context.Timeout > TimeSpan.Zero ? received.Context.Timeout : _timeout,
        IsDelivery = commands.Context.IsDelivery,
    };
}

/// <summary>Reads the owner from the command that is running.</summary>
internal sealed class OwnedKeyAccessor<TOwner>(CommandScope commands) : IOwnedKey<TOwner>
    where TOwner : class
{
    public string Key => Owner.Fence.Key;

    public TOwner State => (TOwner)Owner.State;

    public FencingToken FencingToken => new(Owner.Fence.Token);

    private KeyOwnershipSession Owner => commands.Running?.Owner is { State: TOwner } owner
        ? owner
        : throw new InvalidOperationException(
            $"IOwnedKey<{typeof(TOwner).Name}> has a value only while a handler with "
            + $"[ForwardToOwner<{typeof(TOwner).Name}>] runs. Check that the handler has this attribute, and "
            + "does not read the value in its constructor.");
}
