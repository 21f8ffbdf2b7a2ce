using System.Reflection;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Refuses a command whose <c>[JsonIgnore]</c> member has a value, but would arrive empty.</summary>
internal sealed class IgnoredValueCheck
{
    private readonly SerializationObservers _observers;
    private readonly LostMemberFinder _finder;
    private readonly RuntimeWarnings _warnings;
    private readonly Func<MemberInfo, bool> _isExempt;

    private IgnoredValueCheck(
        MessageSerializerOptions options, RuntimeWarnings warnings, Func<MemberInfo, bool> isExempt) =>
        (_observers, _finder, _warnings, _isExempt) = (options.Observers, new(options.Json), warnings, isExempt);

    /// <summary>Creates the check for an endpoint.</summary>
    internal static IgnoredValueCheck? Create(
        Type command, RequestBinder binder, bool isCompletedLater, IServiceProvider services)
    {
        return services.GetService<RuntimeWarnings>() is { } warnings
            ? new(services.GetRequiredService<IOptions<MessageSerializerOptions>>().Value, warnings, IsExempt)
            : null;

        // Catga sets these members itself, or reports them as IgnoredMember.
        bool IsExempt(MemberInfo member) => LostMemberCheck.IsExempt(member, command)
            || (member is PropertyInfo && member.ReflectedType == command
                && (isCompletedLater || IsBound(member.Name)));

        bool IsBound(string name) => binder is MemberBinder members && members.Sources.Any(source =>
            source is not (BodySource or DelegateSource { IsAlwaysMissing: true })
            && source.Member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Records which members have a value, and checks them when the command is serialized.</summary>
    internal void Watch(object command)
    {
        if (_finder.FindIn(command) is { Count: > 0 } members)
            _observers.Add(command, () => Report(members, command.GetType()));
    }

    private void Report(HashSet<OmittedMember> members, Type command)
    {
        foreach (OmittedMember lost in members.Where(
            each => each.IsIgnored && !_isExempt(each.Member) && _finder.ArrivesEmpty(each.Member, command)))
        {
            _warnings.Warn(
                WarningCode.IgnoredValue,
                $"{lost.Name} has a value and [JsonIgnore], so it arrives empty when {TypeNames.Of(command)} is "
                + "enqueued or forwarded. Remove [JsonIgnore], and always set the member where you map the request. If "
                + "the handler does not need the value, leave the member empty.");
        }
    }
}
