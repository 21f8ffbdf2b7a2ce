using System.Reflection;
using Catga.Startup;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Messaging;

/// <summary>Reports the members that lose their values when an object is stored or sent as JSON.</summary>
/// <remarks>
/// Commands often have <c>[JsonIgnore]</c> to hide a member from clients. On an event or a stored value, the attribute
/// can only mean that the member is not needed, so it is not reported there. For a lost value, the methods throw an
/// <see cref="InvalidOperationException"/>.
/// </remarks>
internal sealed class LostMemberCheck(
    IOptions<MessageSerializerOptions> options, IServiceProvider services, ILogger<RuntimeWarnings>? logger = null)
{
    private readonly LostMemberFinder _finder = new(options.Value.Json);
    private readonly RuntimeWarnings _warnings = new(services, logger);

    /// <summary>Checks a value of the replicated store, or a message for the outbox or a bus.</summary>
    internal void CheckValue(object? value) => Run(value, reportsIgnored: false);

    /// <summary>Checks a command that is enqueued or forwarded.</summary>
    internal void CheckCommand(object command) => Run(command, reportsIgnored: true);

    /// <summary>Whether Catga sets an ignored member of a command itself, or reports it at startup.</summary>
    private static bool IsExempt(MemberInfo member, Type command) =>
        member is PropertyInfo property && member.ReflectedType == command
        && (UnserializedMemberDetector.IsSetByServer(property) || IsOfIdentity(command, member.Name));

    internal static bool IsOfIdentity(Type request, string name) =>
        typeof(IIdentified).IsAssignableFrom(request)
        && (name.Equals(nameof(IIdentified.MessageId), StringComparison.OrdinalIgnoreCase)
            || name.Equals(nameof(IIdentified.MayBeRepeated), StringComparison.OrdinalIgnoreCase));

    private void Run(object? value, bool reportsIgnored)
    {
        if (value?.GetType() is not { } type || !_finder.CanLoseMembers(type, reportsIgnored))
            return;

        OmittedMember[] omitted =
            [.. _finder.FindIn(value)
                .Where(each => !each.IsIgnored || (reportsIgnored && !IsExempt(each.Member, type)))];
        foreach (OmittedMember lost in omitted.Where(each => !each.IsIgnored))
            RefuseHidden(lost, type);
        if (omitted.Length > 0 && _finder.FindInCopy(value) is { } restored)
        {
            foreach (OmittedMember lost in omitted.Except(restored))
                RefuseIgnored(lost, type);
        }
    }

    private void RefuseHidden(OmittedMember lost, Type owner) => _warnings.Warn(
        WarningCode.MemberLost,
        $"{lost.Name} is not part of the JSON, so its value is lost when {TypeNames.Of(owner)} is stored or sent. Make "
        + "it public, or add [JsonInclude]. If its type computes it, make its setter private. If it is not needed, add "
        + "[JsonIgnore].");

    private void RefuseIgnored(OmittedMember lost, Type command) => _warnings.Warn(
        WarningCode.MemberLost,
        $"{lost.Name} has a value and [JsonIgnore], so it arrives empty when {TypeNames.Of(command)} is enqueued or "
        + "forwarded. Remove [JsonIgnore], and always set the member in your endpoint. If the handler does not need "
        + "the value, leave the member empty.");
}
