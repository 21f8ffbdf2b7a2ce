namespace Catga.AspNetCore.Binding;

/// <summary>Event ids 1900 to 1999.</summary>
internal static partial class BindingLog
{
    [LoggerMessage(
        EventId = 1900, Level = LogLevel.Warning,
        Message = "The member {Member} of {Request} cannot be set, so the values that clients send for it are ignored. "
            + "Make it a property with a setter, or add [JsonIgnore] if it is not for clients")]
    internal static partial void CannotBeSet(ILogger logger, string member, string request);

    [LoggerMessage(
        EventId = 1901, Level = LogLevel.Warning,
        Message = "The member {Member} of {Request} never gets a value, because {Type} cannot be read from text. "
            + "Implement IParsable<T>, add [FromForm] in a form, or add [JsonIgnore] if it is not for clients")]
    internal static partial void CannotBeRead(ILogger logger, string member, string request, string type);

    [LoggerMessage(
        EventId = 1902, Level = LogLevel.Warning,
        Message = "The member {Member} of {Request} has [JsonIgnore], but clients can set it in the query or a form. "
            + "Add [BindNever] if it is not for clients, and otherwise [FromQuery] or [FromForm]")]
    internal static partial void CanBeSet(ILogger logger, string member, string request);
}
