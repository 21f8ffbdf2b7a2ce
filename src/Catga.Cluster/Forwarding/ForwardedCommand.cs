using System.Runtime.InteropServices;
using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding;

/// <summary>A command that one node sends to another. The body of a request is a JSON array of these.</summary>
/// <remarks>
/// Treat a shared instance as immutable. The properties are not init-only, because the serializer would then box each
/// value and collect it in an array.
/// </remarks>
internal sealed record ForwardedCommand
{
    /// <summary>The command's id, the same on every attempt.</summary>
    [JsonRequired]
    public Guid CommandId { get; set; }

    /// <summary>
    /// Identifies the attempts of one send. A later send with the same command ID runs the handler again after a
    /// transient failure. If the value is null, a later send gets any recorded reply.
    /// </summary>
    public Guid? SendId { get; set; }

    /// <summary>
    /// Whether <see cref="CommandId"/> is not the ID of the message, which has none, or has its own in the body.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNoMessageId { get; set; }

    /// <summary>The registered name of the message.</summary>
    [JsonRequired]
    public string Message { get; set; } = "";

    /// <summary>The message itself, written with the application's own JSON options.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    [JsonRequired]
    public ReadOnlyMemory<byte> Body { get; set; }

    /// <summary>
    /// Whether the command is for the node that receives it, which then runs it even if another node leads.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForThisNode { get; set; }

    /// <summary>The name of the only node that may run the command, or null.</summary>
    public string? Recipient { get; set; }

    /// <summary>The name of the lock whose holder must run the command; null if it is not for an owner.</summary>
    public string? Owner { get; set; }

    /// <inheritdoc cref="CommandContext.IsDelivery"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDelivery { get; set; }

    /// <summary>How much longer the sender waits for the response.</summary>
    [JsonRequired]
    public TimeSpan Timeout { get; set; }

    /// <summary>Whether the handler can run for as long as the sender waits, regardless of the timeout.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNoDeadline { get; set; }

    /// <summary>Whether the sender gets an exception of the handler as such, and not as an error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Rethrows { get; set; }

    /// <summary>How long ago the sender made its first attempt.</summary>
    public TimeSpan Age { get; set; }

    /// <summary>The term in which an earlier attempt may have started; null if no attempt has started.</summary>
    public long? BegunTerm { get; set; }

    /// <summary>
    /// When set, the leader must record the reply together with the command's changes, or not run the command. The
    /// value is the commit index that the sender knew before its first attempt, so any record has a later index.
    /// </summary>
    public long? RecordedSince { get; set; }

    /// <summary>The name that <see cref="Inbox.IInboxCaller"/> gave on the sending node.</summary>
    public string? Caller { get; set; }

    /// <inheritdoc cref="CommandContext.Origin"/>
    public string? Origin { get; set; }

    /// <summary>The authenticated user on whose behalf the command is sent.</summary>
    public ForwardedUser? User { get; set; }

    /// <inheritdoc cref="Inbox.Requester.User"/>
    public ulong? UserHash { get; set; }

    /// <summary>The W3C trace context that the command belongs to.</summary>
    public string? TraceParent { get; set; }

    /// <summary>The W3C trace state that accompanies <see cref="TraceParent"/>.</summary>
    public string? TraceState { get; set; }

    /// <summary>The headers that travel with the command; null if there are none.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; set; }

    /// <summary>The message in which the outbox or a bus has delivered the body; null for other origins.</summary>
    public ForwardedDelivery? Delivery { get; set; }

    /// <summary>The key of the keyed task that sends the command; null if there is none.</summary>
    public KeyFence? Fence { get; set; }

    /// <inheritdoc cref="CommandContext.SendingRun"/>
    public string? SendingRun { get; set; }

    /// <summary>What another release needs to read the message; null if it needs nothing.</summary>
    public string? Notes { get; set; }

    /// <summary>Whether the message is <see cref="IIdempotentRequest"/>.</summary>
    [JsonIgnore]
    public bool IsRepeatable { get; set; }

    /// <summary>Called whenever the leader reports that it is still running a command without a deadline.</summary>
    [JsonIgnore]
    public Action? OnRunning { get; set; }

    /// <summary>Whether the command is for the leader, and neither a job nor a bus repeats it.</summary>
    [JsonIgnore]
    public bool IsClientCommandForLeader => Owner is null && Origin is null && Delivery is null && !IsDelivery;

    /// <summary>About how many bytes the command adds to a request.</summary>
    [JsonIgnore]
    public int Size => Body.Length + (User?.TextLength ?? 0) + (SendingRun?.Length ?? 0);

    /// <summary>The description of the timeout in error messages.</summary>
    [JsonIgnore]
    public string Limit => Origin is null ? "Cluster:Forwarding:Timeout of the sender" : $"the timeout of {Origin}";

    /// <summary>The word that error messages use for the node that runs the command.</summary>
    [JsonIgnore]
    public string Receiver => Owner is null ? "leader" : "owner";

    /// <summary>Creates the HTTP context in which the services of the command find the sender's user.</summary>
    public DefaultHttpContext ToHttpContext(IServiceProvider services, CancellationToken cancellationToken) =>
        new() { RequestServices = services, RequestAborted = cancellationToken, User = User?.ToPrincipal() ?? new() };

    public CommandContext ToContext() => new()
    {
        CommandId = CommandId,
        Timeout = Timeout,
        Caller = Caller,
        User = UserHash,
        Origin = Origin,
        Fence = Fence,
        SendingRun = SendingRun,
        IsDelivery = IsDelivery,
        Headers = Headers is null ? MessageHeaders.None : MessageHeaders.Join(Headers),
        Attempt = Delivery?.Attempt ?? 1,
        Envelope = Delivery is null ? null : new()
        {
            Id = Delivery.Id,
            Name = Delivery.Name,
            Payload = Body,
            Key = Delivery.Key,
            Headers = Delivery.Headers,
            TraceParent = TraceParent,
            TraceState = TraceState,
        },
    };
}

/// <summary>The delivery metadata that a handler on another node receives with its message.</summary>
internal sealed record ForwardedDelivery(
    Guid Id, string Name, string? Key, int Attempt, IReadOnlyDictionary<string, string> Headers);

/// <summary>
/// Marks a request that contains another message. <see cref="ForwardingOptions.MaxRequestBytes"/> does not apply to it.
/// </summary>
internal interface ICarriesMessage;

/// <summary>The authenticated user of the HTTP request that caused a command.</summary>
/// <param name="AuthenticationType">How the user was authenticated.</param>
/// <param name="NameType">The type of the claim that holds the user's name.</param>
/// <param name="RoleType">The type of the claims that hold the user's roles.</param>
/// <param name="Claims">The name, the id, the roles, and the claims that the application lists.</param>
internal sealed record ForwardedUser(
    string AuthenticationType, string NameType, string RoleType, IReadOnlyList<ForwardedClaim> Claims)
{
    public const int MaxTextLength = 256 * 1024;

    // ASP.NET Core Identity uses the first type for the id of a user, and OpenID Connect the second one.
    private static readonly string[] IdTypes = [ClaimTypes.NameIdentifier, "sub"];

    [JsonIgnore]
    public int TextLength => Claims.Sum(claim => claim.Type.Length + claim.Value.Length);

    /// <summary>Describes a user.</summary>
    /// <returns>Null when the user is not authenticated.</returns>
    public static ForwardedUser? Of(ClaimsPrincipal? user, IReadOnlyList<string> listedClaims)
    {
        if (user?.Identity is not ClaimsIdentity { IsAuthenticated: true } identity)
            return null;

        IEnumerable<ForwardedClaim> claims =
            from each in user.Identities
            from claim in each.Claims
            let type = claim.Type == each.RoleClaimType ? identity.RoleClaimType : claim.Type
            where type == identity.RoleClaimType || type == identity.NameClaimType
                || IdTypes.Contains(type) || listedClaims.Count == 0 || listedClaims.Contains(type)
            select new ForwardedClaim(type, claim.Value);
        return new(identity.AuthenticationType!, identity.NameClaimType, identity.RoleClaimType, [.. claims]);
    }

    public ClaimsPrincipal ToPrincipal() => new(new ClaimsIdentity(
        Claims.Select(claim => new Claim(claim.Type, claim.Value)), AuthenticationType, NameType, RoleType));
}

internal sealed record ForwardedClaim(string Type, string Value);

/// <summary>Embeds already serialized JSON in other JSON, and extracts it again.</summary>
internal sealed class RawJsonConverter : JsonConverter<ReadOnlyMemory<byte>>
{
    public override ReadOnlyMemory<byte> Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonMarshal.GetRawUtf8Value(JsonElement.ParseValue(ref reader)).ToArray();

    public override void Write(Utf8JsonWriter writer, ReadOnlyMemory<byte> value, JsonSerializerOptions options) =>
        writer.WriteRawValue(value.Span, skipInputValidation: true);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true,
    MaxDepth = int.MaxValue,
    ReadCommentHandling = JsonCommentHandling.Skip,
    AllowTrailingCommas = true)]
[JsonSerializable(typeof(ForwardedCommand[]))]
[JsonSerializable(typeof(ForwardedCommand))]
[JsonSerializable(typeof(ForwardedCommandResponse))]
internal sealed partial class ForwardingJson : JsonSerializerContext;
