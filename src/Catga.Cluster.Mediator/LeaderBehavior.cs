using System.Runtime.InteropServices;
using System.Text.Json;
using Catga.Cluster.Leadership;
using Catga.Execution;
using Catga.Messaging;

namespace Catga.Cluster.Mediator;

/// <summary>
/// Runs messages with <see cref="LeaderOnlyAttribute"/> or <see cref="ForwardToLeaderAttribute"/> on the leader.
/// <c>AddMediatorCluster</c> registers it.
/// </summary>
/// <remarks>Messages without these attributes pass straight through.</remarks>
/// <typeparam name="TMessage">The type of the message.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="gate">Decides whether the message can run on this node.</param>
/// <param name="options">The JSON options for messages that are sent to the leader.</param>
public sealed class LeaderBehavior<TMessage, TResponse>(ClusterGate gate, IOptions<MessageSerializerOptions> options)
    : global::Mediator.IPipelineBehavior<TMessage, TResponse>
    where TMessage : notnull, global::Mediator.IMessage
{
    private readonly JsonSerializerOptions _json = options.Value.Json;
    private readonly string _name = ForwardedMessages.NameOf(typeof(TMessage));
    private readonly bool _isLikeCommand = gate.WrappedTargets?.ForwardsAsCommands == true;

    // Reuses the behavior that Catga's own handlers get for the same attribute.
    private readonly IPipelineBehavior<MediatorCommand, JsonElement>? _behavior =
        ForwardedMessages.IsForwarded(typeof(TMessage))
            ? new ForwardToLeaderBehavior<MediatorCommand, JsonElement>(gate)
            : typeof(TMessage).IsDefined(typeof(LeaderOnlyAttribute), inherit: false)
                ? new LeaderOnlyBehavior<MediatorCommand, JsonElement>(gate)
                : null;

    /// <inheritdoc/>
    /// <exception cref="CatgaException">The cluster rejects the message, or its outcome is unknown.</exception>
    public ValueTask<TResponse> Handle(
        TMessage message,
        global::Mediator.MessageHandlerDelegate<TMessage, TResponse> next,
        CancellationToken cancellationToken) =>
        _behavior is null
            ? next(message, cancellationToken)
            : HandleOnLeaderAsync(_behavior, message, next, cancellationToken);

    private async ValueTask<TResponse> HandleOnLeaderAsync(
        IPipelineBehavior<MediatorCommand, JsonElement> behavior,
        TMessage message,
        global::Mediator.MessageHandlerDelegate<TMessage, TResponse> next,
        CancellationToken cancellationToken)
    {
        WrappedMessage wrapped = new()
        {
            Message = message,
            MessageType = typeof(TMessage),
            Name = _name,
            ResponseType = typeof(TResponse),
            IsQuery = message is global::Mediator.IBaseQuery,
            IsLikeCommand = _isLikeCommand,
        };
        CatgaResult<JsonElement> answer = await behavior
            .HandleAsync(new(wrapped, _json) { Name = _name }, new HandleHere(wrapped, next), cancellationToken)
            .ConfigureAwait(false);
        _ = answer.GetValueOrThrow();
        return wrapped.HasResponse
            ? (TResponse)wrapped.Response!
            : options.Value.Values.ReadReply<TResponse>(JsonMarshal.GetRawUtf8Value(answer.Value)).GetValueOrThrow();
    }

    private readonly struct HandleHere(
        WrappedMessage wrapped, global::Mediator.MessageHandlerDelegate<TMessage, TResponse> next)
        : INext<MediatorCommand, JsonElement>
    {
        public async ValueTask<CatgaResult<JsonElement>> InvokeAsync(
            MediatorCommand request, CancellationToken cancellationToken)
        {
            wrapped.Response = await next((TMessage)wrapped.Message, cancellationToken).ConfigureAwait(false);
            return default(JsonElement);
        }
    }
}
