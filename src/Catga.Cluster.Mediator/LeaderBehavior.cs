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
/// <remarks>
/// Messages without these attributes pass straight through. With Native AOT, list this behavior first in Mediator's
/// <c>PipelineBehaviors</c>.
/// </remarks>
/// <typeparam name="TMessage">The type of the message.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="services">The services from which Mediator resolves its behaviors.</param>
public sealed class LeaderBehavior<TMessage, TResponse>(IServiceProvider services)
    : global::Mediator.IPipelineBehavior<TMessage, TResponse>
    where TMessage : notnull, global::Mediator.IMessage
{
    private static readonly Attribute? Marker = ForwardedMessages.AttributeOf(typeof(TMessage));
    private static readonly string Name = ForwardedMessages.NameOf(typeof(TMessage));

    /// <inheritdoc/>
    /// <exception cref="CatgaException">The cluster rejects the message, or its outcome is unknown.</exception>
    public ValueTask<TResponse> Handle(
        TMessage message,
        global::Mediator.MessageHandlerDelegate<TMessage, TResponse> next,
        CancellationToken cancellationToken) =>
        Marker is null ? next(message, cancellationToken) : HandleOnLeaderAsync(message, next, cancellationToken);

    private async ValueTask<TResponse> HandleOnLeaderAsync(
        TMessage message,
        global::Mediator.MessageHandlerDelegate<TMessage, TResponse> next,
        CancellationToken cancellationToken)
    {
        MessageSerializerOptions options = services.GetRequiredService<IOptions<MessageSerializerOptions>>().Value;
        ClusterGate gate = services.GetRequiredService<ClusterGate>();
        if (Marker is ForwardToLeaderAttribute)
            services.GetRequiredService<MediatorContextCollector>().Collect(services);

        // Reuses the behavior that Catga's own handlers get for the same attribute.
        IPipelineBehavior<MediatorCommand, JsonElement> behavior = Marker is ForwardToLeaderAttribute
            ? new ForwardToLeaderBehavior<MediatorCommand, JsonElement>(gate)
            : new LeaderOnlyBehavior<MediatorCommand, JsonElement>(gate);
        WrappedMessage wrapped = new()
        {
            Message = message,
            MessageType = typeof(TMessage),
            Name = Name,
            ResponseType = typeof(TResponse),
            IsQuery = message is global::Mediator.IBaseQuery,
        };
        CatgaResult<JsonElement> answer = await behavior
            .HandleAsync(new(wrapped, options.Json) { Name = Name }, new HandleHere(wrapped, next), cancellationToken)
            .ConfigureAwait(false);
        _ = answer.GetValueOrThrow();
        return wrapped.HasResponse
            ? (TResponse)wrapped.Response!
            : options.Values.ReadReply<TResponse>(JsonMarshal.GetRawUtf8Value(answer.Value)).GetValueOrThrow();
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
