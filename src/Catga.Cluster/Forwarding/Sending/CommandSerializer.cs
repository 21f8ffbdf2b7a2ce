using System.Diagnostics;
using System.Security.Claims;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Leadership;
using Catga.Cluster.Receiving;
using Catga.Execution;
using Catga.Messaging;
using Catga.Messaging.Values;
using Microsoft.AspNetCore.Http.Features.Authentication;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Serializes requests as commands for other nodes, and deserializes the responses.</summary>
internal sealed class CommandSerializer(
    IHttpContextAccessor http,
    IMessageRegistry registry,
    CommandScope commands,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    ForwardedExceptionSerializer exceptions,
    ILogger<CommandSerializer> logger)
{
    private const int MaxCallerBytes = 256;

    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly JsonSerializerOptions _json = messageOptions.Value.Json;
    private readonly SerializationObservers _observers = messageOptions.Value.Observers;
    private readonly ValueSerializer _values = messageOptions.Value.Values;

    /// <summary>Writes a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="responseType">The type of its response.</param>
    /// <param name="context">The id, the deadline and the caller of the command.</param>
    /// <param name="command">The command; null when the request cannot be sent.</param>
    /// <returns>Why the request cannot be sent; null when it can.</returns>
    public CatgaError? Write(object request, Type responseType, CommandContext context, out ForwardedCommand? command)
    {
        command = null;
        WrappedMessage? wrapped = WrappedMessage.In(request);
        Type type = wrapped?.MessageType ?? request.GetType();
        int limit = MaxBytesOf(request, context);
        string name = registry.GetName(request.GetType());
        byte[]? body;
        try
        {
            if (FindUnserializable(type, wrapped?.ResponseType ?? responseType) is { } unknown)
                return unknown;
            body = CommandSize.Write(request, JsonFor(name).GetTypeInfo(request.GetType()), limit);
        }
        catch (Exception failure)
        {
            // The application's properties and converters can throw anything, but the command was certainly not sent.
            return CatgaError.Invalid($"{type} cannot be sent as JSON, so nothing was sent. {failure.Message}");
        }

        if (body is null)
            return CommandSize.Refuse(wrapped?.Name ?? name, limit);

        Notify(wrapped?.Message ?? request);
        Activity? cause = Activity.Current is { IdFormat: ActivityIdFormat.W3C } current ? current : null;
        IIdentified? identified = WrappedMessage.FindIdentified(request);
        byte[]? withId = AddHiddenId(body, type, wrapped is not null, identified, context);
        body = withId ?? body;
        ForwardedCommand written = new()
        {
            CommandId = context.CommandId,
            SendId = identified is null && context is { Origin: null, IsDelivery: false } ? null : Guid.NewGuid(),
            HasNoMessageId = withId is not null || identified?.MessageId == Guid.Empty,
            Message = name,
            Body = body,
            Notes = Annotate(name, request, body),
            IsRepeatable = request is IIdempotentRequest,
            Timeout = context.Timeout,
            HasNoDeadline = context.IsDirectSend && (wrapped is not null || !IsInternal(name)),
            Rethrows = context.IsDirectSend,
            Caller = context.Caller,
            UserHash = context.User,
            Origin = context.Origin,
            Fence = commands.Context.Fence,
            SendingRun = context.IsDirectSend && !IsInternal(name) ? DescribeSendingRun() : null,
            IsDelivery = context.IsDelivery,
            User = _options.SendsUser && context.Envelope is null
                ? ForwardedUser.Of(FindUser(), _options.UserClaims)
                : null,
            Headers = (context.Headers ?? commands.Headers) is { Count: > 0 } headers ? headers : null,
            Delivery = context.Envelope is { } message
                ? new(message.Id, message.Name, message.Key, context.Attempt, message.Headers)
                : null,
            TraceParent = cause?.Id,
            TraceState = cause?.TraceStateString,
        };
        CatgaError? tooLarge = FindTooLarge(written);
        command = tooLarge is null ? written : null;
        return tooLarge;
    }

    /// <summary>Reads the result from a node's response.</summary>
    /// <exception cref="Exception">The handler threw an exception that was forwarded.</exception>
    public CatgaResult<TResponse> Read<TResponse>(
        ForwardedCommand command, ForwardedCommandResponse answer, WrappedMessage? wrapped = null)
    {
        string message = wrapped?.Name ?? command.Message;
        if (answer is { Exception: { } name, Value: { } data } && exceptions.Read(name, data) is { } thrown)
            throw thrown;
        if (answer.Outcome != ForwardedOutcome.Succeeded)
            return answer.Error!;
        try
        {
            ReadOnlySpan<byte> value = answer.Value is { } json ? json.Span : "null"u8;
            if (wrapped is not null)
                wrapped.Response = _values.ReadResponse(value, wrapped.ResponseType);
            return CatgaResult<TResponse>.Success((TResponse)(IsInternal(command.Message)
                ? JsonSerializer.Deserialize(value, JsonFor(command.Message).GetTypeInfo<TResponse>())
                : _values.ReadResponse(value, typeof(TResponse)))!);
        }
        catch (UnreadableValueException failure)
        {
            return ClusterErrors.UnreadableReply(failure.Message);
        }
        catch (JsonException failure)
        {
            ForwardingLog.AnswerUnreadable(logger, failure, message, command.CommandId);
            return ClusterErrors.OutcomeUnknown(
                command.CommandId, $"The {command.Receiver}'s response cannot be read.");
        }
    }

    private static bool IsInternal(string message) => message.StartsWith("catga.", StringComparison.Ordinal);

    private JsonSerializerOptions JsonFor(string message) =>
        IsInternal(message) ? messageOptions.Value.InternalJson : _json;

    // A message of a bus has its own limit.
    private int MaxBytesOf(object request, CommandContext context) =>
        request is ICarriesMessage || context.Envelope is not null ? int.MaxValue : _options.MaxRequestBytes;

    // The receiver takes an ID with [JsonIgnore] from the command's ID, which is new for a request that runs again.
    private byte[]? AddHiddenId(byte[] body, Type type, bool isWrapped, IIdentified? message, CommandContext context) =>
        context is { Origin: null, IsDelivery: false } && message?.MessageId is { } id && id != context.CommandId
        && id != Guid.Empty
        && IdentifiedMessageReader.FindId(_json.GetTypeInfo(type)) is { Get: null, Set: not null } member
            ? IdentifiedMessageReader.AddId(body, member, id, parent: isWrapped ? "body" : null)
            : null;

    private string? Annotate(string name, object request, byte[] body)
    {
        if (WrappedMessage.In(request) is not { } wrapped)
            return IsInternal(name) ? null : _values.Annotate(body, _json.GetTypeInfo(request.GetType()));

        JsonTypeInfo contract = _json.GetTypeInfo(wrapped.MessageType);
        return _values.NeedsNotes(contract)
            ? _values.Annotate(JsonSerializer.SerializeToUtf8Bytes(wrapped.Message, contract), contract)
            : null;
    }

    private string? DescribeSendingRun() => (commands.Context.Run ?? commands.Context.SendingRun) switch
    {
        IForwardedRun run => run.Describe(),
        var other => other as string,
    };

    private void Notify(object message)
    {
        try
        {
            _observers.Notify(message);
        }
        catch (Exception rejection)
        {
            // Nothing was sent, so the caller must not get an unknown outcome.
            ThrownByHandler.Mark(rejection);
            throw;
        }
    }

    // A request can send several commands concurrently. HttpContext.User is not thread-safe, because its first call
    // fills a cache.
    private ClaimsPrincipal? FindUser() => http.HttpContext?.Features.Get<IHttpAuthenticationFeature>()?.User;

    private CatgaError? FindUnserializable(Type request, Type response)
    {
        Type? unknown = !_json.TryGetTypeInfo(request, out _) ? request
            : !_json.TryGetTypeInfo(response, out _) ? response
            : null;
        return unknown is null ? null : CatgaError.Invalid(
            $"The JSON options have no metadata for {unknown}, so nothing was sent. Add it to a JsonSerializerContext, "
            + "and insert that context into MessageSerializerOptions.Json.TypeInfoResolverChain.");
    }

    private static CatgaError? FindTooLarge(ForwardedCommand command)
    {
        if (command.Caller is { } name && Encoding.UTF8.GetByteCount(name) > MaxCallerBytes)
        {
            return CatgaError.Invalid(
                $"The caller name from IInboxCaller is longer than {MaxCallerBytes} bytes, so the command was not "
                + "sent.");
        }

        return command.User is not { TextLength: > ForwardedUser.MaxTextLength } ? null : CatgaError.Invalid(
            $"The user's claims are longer than {ForwardedUser.MaxTextLength} characters, so the command was not sent. "
            + "List only the necessary claims in Cluster:Forwarding:UserClaims.");
    }
}
