using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>Runs a request that is sent on the leader, with the ID and scope that forwarding would give it.</summary>
internal sealed class LeaderCommandRunner(
    CommandExecutor executor,
    CommandScope commands,
    CommandCallerResolver caller,
    LeaderCommandScopes scopes,
    ILocalReplyCache replies,
    TimeProvider clock)
{
    /// <summary>Gives a request its ID and its context, which all attempts share.</summary>
    internal GatedSend<TRequest, TNext> Prepare<TRequest, TNext>(
        TRequest request, TNext next, GatedMessage message, bool canForward, TimeSpan timeout)
    {
        // Each send of a request that runs again gets a new ID, by which the leader detects only a follower's resends.
        IIdentified? identified = message.IsQuery ? null : message.Value as IIdentified;
        bool keepsId = identified is not null && !replies.RunsAgain(message.Type);
        var context = CommandContext.Of(keepsId ? request : null, timeout, caller, clock, isDirectSend: true);

        // An invalid tenant must throw here. In the forwarder, its exception would become an unknown outcome.
        _ = commands.Context.RequestTenant?.Id;
        return new(request, next, message, context, canForward) { HasId = keepsId && identified!.MayBeRepeated };
    }

    /// <summary>Runs the rest of the request's chain in a term of this node.</summary>
    internal ValueTask<CommandOutcome<TResponse>> RunAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, LeadershipTerm term, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse> => send is { IsSeparate: true, HasId: true }
            ? RunOnceAsync<TRequest, TResponse, TNext>(send, term, cancellationToken)
            : ExecuteAsync<TRequest, TResponse, TNext>(send, term, record: null, cancellationToken);

    private ValueTask<CommandOutcome<TResponse>> RunOnceAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, LeadershipTerm term, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse> => replies.RunOnceAsync(
            send.Request,
            send.Context,
            term.Term,
            record => ExecuteAsync<TRequest, TResponse, TNext>(send, term, record, cancellationToken),
            cancellationToken);

    private ValueTask<CommandOutcome<TResponse>> ExecuteAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send,
        LeadershipTerm term,
        DeduplicationContext? record,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse> => executor.RunAsync(
            new(send.Context, send.Message.Type, term) { Request = send.Message.Value, Deduplication = record },
            static (state, token) => state.Scopes?.SendAsync<TRequest, TResponse>(state.Request, token)
                ?? state.Next.InvokeAsync(state.Request, token),
            (send.Next, send.Request,
                Scopes: send.IsSeparate && scopes.IsNeeded(send.Message.Type, send.Message.Wrapped) ? scopes : null),
            cancellationToken);
}
