using System.Collections.Concurrent;
using System.Reflection;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Warns if a <c>[JsonIgnore]</c> member has a value at the endpoint, but would arrive empty.</summary>
internal sealed class IgnoredValueCheck
{
    private readonly ConcurrentDictionary<MemberInfo, bool> _checkedMembers = new();
    private readonly SerializationObservers _observers;
    private readonly IgnoredValueFinder _finder;
    private readonly RuntimeWarnings _warnings;

    private IgnoredValueCheck(
        MessageSerializerOptions options, RuntimeWarnings warnings, Func<MemberInfo, bool> isExempt) =>
        (_observers, _finder, _warnings) = (options.Observers, new(options.Json, isExempt), warnings);

    /// <summary>Creates the check for an endpoint. Returns null if its warning is suppressed.</summary>
    internal static IgnoredValueCheck? Create(
        Type command, RequestBinder binder, bool isCompletedLater, IServiceProvider services)
    {
        return new WarningFilter(services).Allows(WarningCode.IgnoredValue)
            && services.GetService<RuntimeWarnings>() is { } warnings
                ? new(services.GetRequiredService<IOptions<MessageSerializerOptions>>().Value, warnings, IsExempt)
                : null;

        // Catga sets these members itself, or reports them as IgnoredMember.
        bool IsExempt(MemberInfo member) => member is PropertyInfo property && member.ReflectedType == command
            && (isCompletedLater || RequestMember.IsOfIdentity(command, member.Name)
                || UnserializedMemberDetector.IsSetByServer(property) || IsBound(member.Name));

        bool IsBound(string name) => binder is MemberBinder members && members.Sources.Any(source =>
            source is not (BodySource or DelegateSource { IsAlwaysMissing: true })
            && source.Member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Records which members have a value, and checks them when the command is serialized.</summary>
    internal void Watch(object command)
    {
        if (Try(() => _finder.FindIn(command)) is { Count: > 0 } members && !members.All(_checkedMembers.ContainsKey))
            _observers.Add(command, () => Report(members, command.GetType()));
    }

    private void Report(HashSet<MemberInfo> members, Type command)
    {
        foreach (MemberInfo member in members)
        {
            if (Try(() => _finder.ArrivesEmpty(member, command)))
            {
                _warnings.Warn(
                    WarningCode.IgnoredValue,
                    $"{TypeNames.Of(member.DeclaringType!)}.{member.Name} has a value and [JsonIgnore], so it arrives "
                    + $"empty when {TypeNames.Of(command)} is enqueued or forwarded. Remove [JsonIgnore], and "
                    + "always set the member where you map the request. If the handler does not need the value, leave "
                    + "the member empty.");
            }

            // If the warning is an error, the member stays unchecked, so each such command fails.
            _checkedMembers[member] = true;
        }
    }

    private static T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A type can be unreadable. A check that only warns must not fail a command.
            return default;
        }
    }
}
