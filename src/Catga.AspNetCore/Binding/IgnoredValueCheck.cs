using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Warns if a <c>[JsonIgnore]</c> member has a value at the endpoint, but would arrive empty.</summary>
/// <remarks>
/// A constructor or an initializer may restore the value. Only a deserialized copy shows that, so the check makes one
/// when a member first has a value.
/// </remarks>
internal sealed class IgnoredValueCheck
{
    private readonly ConcurrentDictionary<MemberInfo, bool> _checked = new();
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
        if (TryFind(() => command) is { Count: > 0 } members && !members.All(_checked.ContainsKey))
            _observers.Add(command, (json, contract) => Compare(members, json, contract));
    }

    private void Compare(HashSet<MemberInfo> members, byte[] json, JsonTypeInfo contract)
    {
        // A converter can have side effects, such as deleting the file from which it reads a large value.
        HashSet<MemberInfo>? restored = TryFind(() =>
            _finder.UsesCustomConverter(contract.Type) ? null : JsonSerializer.Deserialize(json, contract));
        foreach (MemberInfo member in members)
        {
            if (restored?.Contains(member) == false)
            {
                _warnings.Warn(
                    WarningCode.IgnoredValue,
                    $"{TypeNames.Of(member.DeclaringType!)}.{member.Name} has a value and [JsonIgnore], so it arrives "
                    + $"empty when {TypeNames.Of(contract.Type)} is enqueued or forwarded. Remove [JsonIgnore], and "
                    + "always set the member where you map the request. If the handler does not need the value, leave "
                    + "the member empty.");
            }

            // If the warning is an error, the member stays unchecked, so each such command fails.
            _checked[member] = true;
        }
    }

    private HashSet<MemberInfo>? TryFind(Func<object?> read)
    {
        try
        {
            return read() is { } command ? _finder.FindIn(command) : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A constructor or a converter can throw anything. A check that only warns must not fail a command.
            return null;
        }
    }
}
