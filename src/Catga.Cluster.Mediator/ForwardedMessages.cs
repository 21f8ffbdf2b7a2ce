using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;

namespace Catga.Cluster.Mediator;

/// <summary>
/// The messages with <see cref="ForwardToLeaderAttribute"/> that have a handler in this process. Other nodes can send
/// no others.
/// </summary>
internal sealed class ForwardedMessages : IWrappedTargets
{
    private static readonly Type[] HandlerTypes =
    [
        typeof(global::Mediator.IRequestHandler<,>),
        typeof(global::Mediator.ICommandHandler<,>),
        typeof(global::Mediator.IQueryHandler<,>),
    ];

    private readonly MessageSerializerOptions _options;
    private readonly ILookup<string, CommandTarget> _byName;
    private readonly ILookup<string, CommandTarget> _byFormerName;

    /// <summary>Finds the messages in the services, where <c>AddMediator</c> registers their handlers.</summary>
    public ForwardedMessages(IServiceCollection services, MessageSerializerOptions options)
    {
        _options = options;
        All =
        [
            .. FindHandlers(services).Where(handler => IsForwarded(handler.GenericTypeArguments[0]))
                .Select(handler => new Target(handler)
                {
                    NeedsLeader = true,
                    FormerNames = MessageNames.FormerOf(handler.GenericTypeArguments[0]),
                }),
        ];
        _byName = All.ToLookup(target => target.Name, StringComparer.Ordinal);
        _byFormerName = All.SelectMany(target => target.FormerNames.Distinct(), (target, name) => (target, name))
            .ToLookup(each => each.name, each => each.target, StringComparer.Ordinal);
    }

    public IReadOnlyList<CommandTarget> All { get; }

    /// <summary>The names that belong to more than one message, and therefore identify none.</summary>
    internal IEnumerable<IGrouping<string, CommandTarget>> SharedNames => _byName
        .Concat(_byFormerName.Where(former => !_byName.Contains(former.Key)))
        .Where(targets => targets.Count() > 1);

    /// <summary>Returns one handler interface for each message, including those that are not forwarded.</summary>
    internal static IEnumerable<Type> FindHandlers(IServiceCollection services) => services
        .Select(service => service.ServiceType)
        .Where(type => type.IsConstructedGenericType && HandlerTypes.Contains(type.GetGenericTypeDefinition()))
        .DistinctBy(handler => handler.GenericTypeArguments[0]);

    /// <summary>Returns the cluster attribute of a message, or of its nearest base type that has one.</summary>
    internal static Attribute? AttributeOf(Type? message) => message is null
        ? null
        : message.GetCustomAttribute<ForwardToLeaderAttribute>()
            ?? message.GetCustomAttribute<LeaderOnlyAttribute>()
            ?? AttributeOf(message.BaseType);

    internal static bool IsForwarded(Type message) => AttributeOf(message) is ForwardToLeaderAttribute;

    /// <summary>
    /// The name of a message between nodes: that of <see cref="MessageNameAttribute"/>, or the full name of the type.
    /// </summary>
    internal static string NameOf(Type message) =>
        message.GetCustomAttribute<MessageNameAttribute>()?.Name ?? message.FullName!;

    public bool IsWrapped(Type message) =>
        message == typeof(MediatorCommand) || message.IsAssignableTo(typeof(global::Mediator.IMessage));

    public CommandTarget? Find(string name) =>
        (_byName.Contains(name) ? _byName : _byFormerName)[name].ToArray() is [var only] ? only : null;

    public ValueTask<object?> SendAsync(IServiceProvider scope, object message, CancellationToken cancellationToken) =>
        scope.GetRequiredService<global::Mediator.ISender>().Send(message, cancellationToken);

    public (string Name, byte[] Body)? Unwrap(string command, ReadOnlySpan<byte> body)
    {
        if (command != MediatorCommand.WrapperName)
            return null;
        try
        {
            JsonTypeInfo<MediatorCommand> contract = _options.InternalJson.GetTypeInfo<MediatorCommand>();
            return JsonSerializer.Deserialize(body, contract)
                is { Name: not null, Body.ValueKind: not JsonValueKind.Undefined } wrapper
                ? (wrapper.Name, JsonMarshal.GetRawUtf8Value(wrapper.Body).ToArray())
                : null;
        }
        catch (JsonException)
        {
            return null; // The caller rejects it like any other unreadable command.
        }
    }

    private sealed record Target(Type Handler) : CommandTarget(
        NameOf(Handler.GenericTypeArguments[0]),
        Handler.GenericTypeArguments[0],
        Handler.GenericTypeArguments[1],
        Handler)
    {
        internal override async ValueTask<CatgaResult<object?>> SendAsync(
            IServiceProvider scope, object command, CancellationToken cancellationToken)
        {
            try
            {
                return CatgaResult<object?>.Success(await scope.GetRequiredService<global::Mediator.ISender>()
                    .Send(command, cancellationToken).ConfigureAwait(false));
            }
            catch (CatgaException refusal)
            {
                return refusal.Error;
            }
        }
    }
}
