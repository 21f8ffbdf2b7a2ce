using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Leadership;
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

    // Reuses the behavior that Catga's own handlers get for the same attribute.
    private readonly IPipelineBehavior<MediatorCommand, JsonElement>? _behavior =
        typeof(TMessage).IsDefined(typeof(ForwardToLeaderAttribute), inherit: false)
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
            : HandleOnLeaderAsync(_behavior, new Handling(message, next), cancellationToken);

    private async ValueTask<TResponse> HandleOnLeaderAsync(
        IPipelineBehavior<MediatorCommand, JsonElement> behavior,
        Handling handling,
        CancellationToken cancellationToken)
    {
        MediatorCommand command = new()
        {
            Name = ForwardedMessages.NameOf(typeof(TMessage)),
            WriteBody = () => JsonSerializer.SerializeToElement(handling.Message, _json.GetTypeInfo(typeof(TMessage))),
        };
        CatgaResult<JsonElement> answer = await behavior
            .HandleAsync(command, new HandleHere(handling), cancellationToken).ConfigureAwait(false);
        JsonElement response = answer.GetValueOrThrow();
        return handling.HasEndedHere
            ? handling.Response!
            : response.Deserialize((JsonTypeInfo<TResponse>)_json.GetTypeInfo(typeof(TResponse)))!;
    }

    /// <summary>A message, and its response if this node handles it.</summary>
    private sealed class Handling(TMessage message, global::Mediator.MessageHandlerDelegate<TMessage, TResponse> next)
    {
        internal TMessage Message => message;

        internal bool HasEndedHere { get; private set; }

        internal TResponse? Response { get; private set; }

        internal async ValueTask<CatgaResult<JsonElement>> RunAsync(CancellationToken cancellationToken)
        {
            Response = await next(message, cancellationToken).ConfigureAwait(false);
            HasEndedHere = true;
            return default(JsonElement);
        }
    }

    private readonly struct HandleHere(Handling handling) : INext<MediatorCommand, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> InvokeAsync(
            MediatorCommand request, CancellationToken cancellationToken) => handling.RunAsync(cancellationToken);
    }
}
