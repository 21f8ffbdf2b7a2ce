using System.Reflection;
using Catga.AspNetCore.Binding;

namespace Catga.AspNetCore;

/// <summary>Gives a mapped command the ID from the <c>Idempotency-Key</c> header, unless it already has one.</summary>
internal sealed partial class IdempotencyKeyBinder(Type command, RequestActivator activator, IServiceProvider services)
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Func<object, object> Copy =
        typeof(object).GetMethod(nameof(MemberwiseClone), Hidden)!.CreateDelegate<Func<object, object>>();

    private readonly Action<object, object>? _setId = SetterOf(command, nameof(IIdentified.MessageId));
    private readonly Action<object, object>? _setRepeated = SetterOf(command, nameof(IIdentified.MayBeRepeated));
    private readonly ILogger _logger = services.GetRequiredService<ILogger<IdempotencyKeyBinder>>();
    private readonly WarningDeduplicator _warnings = new();

    internal bool TakesKey => _setId is not null;

    /// <summary>Returns the command with its id.</summary>
    /// <param name="request">The command, after the application has completed it.</param>
    /// <param name="bound">Its id before that.</param>
    /// <param name="context">The HTTP request.</param>
    internal object Complete(object request, Guid? bound, HttpContext context)
    {
        bool isUnused = IdempotencyKey.IsIn(context) && !HttpIdempotencyKeyOwner.Enter(context).IsRead;
        if (request is not IIdentified { MessageId: var id })
        {
            if (isUnused && _warnings.IsNew())
                LogKeyIgnored(_logger, command.Name);
            return request;
        }

        if (_setId is null || (id != Guid.Empty && !(isUnused && id == bound)))
            return request;
        if (id != Guid.Empty && !StartsWithRandomId(request, out Guid? initial))
        {
            if (IsFromClient(id, initial))
                CompareWithKey(id, context);
            return request;
        }

        if (!IdempotencyKey.Read(context.Request).TryGetValue(out IdempotencyKey key, out CatgaError? error))
            throw BindingErrorFactory.Of(error);

        object copy = Copy(request);
        _setId(copy, key.Id);
        _setRepeated?.Invoke(copy, key.IsGiven);
        return copy;
    }

    private static Action<object, object>? SetterOf(Type command, string name)
    {
        if (!command.IsAssignableTo(typeof(IIdentified))
            || command.GetProperty(name)?.DeclaringType?.GetProperty(name) is not { } property)
        {
            return null;
        }

        if (property.CanWrite)
            return property.SetValue;
        return property.DeclaringType!.GetField($"<{name}>k__BackingField", Hidden) is { } field
            ? field.SetValue
            : null;
    }

    // A constructor parameter has no initial value. A property that has kept its initial value was not sent.
    private bool IsFromClient(Guid id, Guid? initial) =>
        activator.Members.FirstOrDefault(each => IsId(each.Name)) is { } member
        && (member.Parameter is not null || id != initial);

    private static bool IsId(string name) =>
        name.Equals(nameof(IIdentified.MessageId), StringComparison.OrdinalIgnoreCase);

    /// <summary>Rejects a client-supplied ID that differs from the client's idempotency key.</summary>
    private void CompareWithKey(Guid id, HttpContext context)
    {
        if (IdempotencyKey.Parse(context.Request).TryGetValue(out IdempotencyKey key, out _) && key.Id == id)
            return;

        string header = IdempotencyKey.HeaderFor(context);
        string field = activator.Members.First(member => IsId(member.Name)).JsonName;
        throw BindingErrorFactory.Of(
            BindingErrorFactory.Of([(field, $"{field} differs from the {header} header. Send only one of them.")]));
    }

    // An initial value such as Guid.NewGuid() identifies nothing, but one that is derived from other members does.
    private bool StartsWithRandomId(object request, out Guid? initial)
    {
        MemberValue[] values =
        [
            .. activator.Members.Select(member =>
                member.Parameter is null && RequestMember.IsOfIdentity(command, member.Name)
                    ? MemberValue.Missing
                    : MemberValue.Of(member.ReadFrom(request))),
        ];
        initial = activator.Members.All(member => member.CanBeRead) ? CreateId() : null;
        return initial is not null && initial != CreateId();

        Guid CreateId() => ((IIdentified)activator.Create(values)).MessageId;
    }

    // Event IDs 1900 to 1949.
    [LoggerMessage(EventId = 1904, Level = LogLevel.Warning,
        Message = "A client sent an idempotency key for {Command}, but the key is ignored, so a retry runs the handler "
            + "again. Implement IIdentified on the command")]
    private static partial void LogKeyIgnored(ILogger logger, string command);
}
