using System.Reflection;
using Catga.AspNetCore.Binding;

namespace Catga.AspNetCore;

/// <summary>Gives a mapped command the ID from the <c>Idempotency-Key</c> header, unless it already has one.</summary>
internal sealed class CommandIdentity(Type command, RequestShape shape, ILogger<CommandIdentity> logger)
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Func<object, object> Copy =
        typeof(object).GetMethod(nameof(MemberwiseClone), Hidden)!.CreateDelegate<Func<object, object>>();

    private readonly Action<object, object>? _setId = SetterOf(command, nameof(IIdentified.MessageId));
    private readonly Action<object, object>? _setRepeated = SetterOf(command, nameof(IIdentified.MayBeRepeated));
    private bool _hasWarned;

    internal bool TakesKey => _setId is not null;

    /// <summary>Returns the command with its id.</summary>
    /// <param name="request">The command, after the application has completed it.</param>
    /// <param name="bound">Its id before that.</param>
    /// <param name="context">The HTTP request.</param>
    internal object Complete(object request, Guid? bound, HttpContext context)
    {
        bool isUnused = IdempotencyKey.IsIn(context) && !RequestKeyOwner.Enter(context).IsRead;
        if (request is not IIdentified { MessageId: var id })
        {
            if (isUnused && !Interlocked.Exchange(ref _hasWarned, true))
                BindingLog.KeyIgnored(logger, command.Name);
            return request;
        }

        if (_setId is null || (id != Guid.Empty && !(isUnused && id == bound && StartsWithRandomId(request))))
            return request;
        if (!IdempotencyKey.Read(context.Request).TryGetValue(out IdempotencyKey key, out CatgaError? error))
            throw BadRequest.Of(error);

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

    // An initial value such as Guid.NewGuid() identifies nothing, but one that is derived from other members does.
    private bool StartsWithRandomId(object request)
    {
        MemberValue[] values =
        [
            .. shape.Members.Select(member =>
                member.Parameter is null && RequestMember.IsOfIdentity(command, member.Name)
                    ? MemberValue.Missing
                    : MemberValue.Of(member.ReadFrom(request))),
        ];
        return shape.Members.All(member => member.CanBeRead) && CreateId() is var first && first != CreateId();

        Guid CreateId() => ((IIdentified)shape.Create(values)).MessageId;
    }
}
