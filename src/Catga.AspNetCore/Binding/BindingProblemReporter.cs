using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Reports members of a request that do not get the values which their code suggests.</summary>
internal sealed class BindingProblemReporter(IServiceProvider services)
{
    private readonly ILogger _logger = services.GetRequiredService<ILogger<BindingPlan>>();
    private readonly WarningDeduplicator _warnings = new();

    /// <summary>Reports a member that breaks every request that needs it. Other endpoints still work.</summary>
    internal void AlwaysFails(string problem)
    {
        if (services.GetService<CoreDefaults>() is { RefusesUnreadableMembers: true })
            throw new InvalidOperationException(WarningFilter.Format(WarningCode.MemberNotReadable, problem));
        if (_warnings.IsNew(problem))
            BindingLog.CannotBeRead(new WarningFilter(services).For(WarningCode.MemberNotReadable, _logger), problem);
    }

    internal void CannotBeSet(string member, string request) => Report(
        WarningCode.MemberNotSettable,
        BindingLog.CannotBeSet,
        $"The member {member} of {request} cannot be set, so the values that clients send for it are ignored. Make it "
        + "a property with a setter, or add [JsonIgnore] if clients should not set it");

    internal void CannotBeRead(string member, string request, string type) => Report(
        WarningCode.MemberNotReadable,
        BindingLog.CannotBeRead,
        $"The member {member} of {request} is never bound, because {type} cannot be parsed from a string. Implement "
        + "IParsable<T>, add [FromForm] to bind it from a form, or add [JsonIgnore] if clients should not set it");

    internal void CanBeSet(string member, string request) => Report(
        WarningCode.IgnoredMemberBound,
        BindingLog.CanBeSet,
        $"The member {member} of {request} has [JsonIgnore], but clients can set it in the query string or a form. Add "
        + "[BindNever] if clients should not set it. Otherwise, add [FromQuery] or [FromForm]");

    private void Report(WarningCode code, Action<ILogger, string> warn, string problem)
    {
        if (services.GetService<CoreDefaults>() is { RefusesUnboundMembers: true })
            throw new InvalidOperationException(WarningFilter.Format(code, problem + "."));

        warn(new WarningFilter(services).For(code, _logger), problem);
    }
}

/// <summary>Event IDs 1900 to 1949.</summary>
internal static partial class BindingLog
{
    [LoggerMessage(EventId = 1900, Level = LogLevel.Warning, Message = "CATGA1900: {Problem}")]
    internal static partial void CannotBeSet(ILogger logger, string problem);

    [LoggerMessage(EventId = 1901, Level = LogLevel.Warning, Message = "CATGA1901: {Problem}")]
    internal static partial void CannotBeRead(ILogger logger, string problem);

    [LoggerMessage(EventId = 1902, Level = LogLevel.Warning, Message = "CATGA1902: {Problem}")]
    internal static partial void CanBeSet(ILogger logger, string problem);

    [LoggerMessage(EventId = 1903, Level = LogLevel.Warning,
        Message = "A client sent {What} for the member {Member} of {Request}, and the ambiguous value was {Outcome}. "
            + "Set CatgaHttpOptions.RefusesAmbiguousValues (Catga:Http:RefusesAmbiguousValues) to true to reject all "
            + "ambiguous values, or to false to accept them")]
    internal static partial void Ambiguous(ILogger logger, string what, string member, string request, string outcome);

    [LoggerMessage(EventId = 1904, Level = LogLevel.Warning,
        Message = "A client sent an idempotency key for {Command}, but the key is ignored, so a retry runs the handler "
            + "again. Implement IIdentified on the command")]
    internal static partial void KeyIgnored(ILogger logger, string command);
}
