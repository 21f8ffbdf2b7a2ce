using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Describes members of a request that would not get the values which their code suggests.</summary>
internal static class BindingProblems
{
    internal static InvalidOperationException AlwaysFails(string problem) =>
        Create(WarningCode.MemberNotBindable, problem);

    internal static InvalidOperationException CannotBeSet(string member, string request) => Create(
        WarningCode.MemberNotBindable,
        $"The member {member} of {request} cannot be set, so the values that clients send for it would be ignored. "
        + "Make it a property with a setter, or add [JsonIgnore] if clients should not set it.");

    internal static InvalidOperationException CannotBeRead(string member, string request, string type) => Create(
        WarningCode.MemberNotBindable,
        $"The member {member} of {request} is never bound, because {type} cannot be parsed from a string. Implement "
        + "IParsable<T>, add [FromForm] to bind it from a form, or add [JsonIgnore] if clients should not set it.");

    internal static InvalidOperationException CanBeSet(string member, string request) => Create(
        WarningCode.MemberNotBindable,
        $"The member {member} of {request} has [JsonIgnore], but clients could set it in the query string or a form. "
        + "Add [BindNever] if clients should not set it. Otherwise, add [FromQuery] or [FromForm].");

    private static InvalidOperationException Create(WarningCode code, string problem) =>
        new(WarningFilter.Format(code, problem));
}
