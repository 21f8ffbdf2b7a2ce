using Catga.Startup;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Catga.AspNetCore.Binding;

/// <summary>Refuses a parameter such as <c>{order-id}</c> that only seems to bind the member <c>OrderId</c>.</summary>
internal sealed class RouteParameterCheck(IServiceProvider services)
{
    private RuntimeWarnings Warnings =>
        field ??= ActivatorUtilities.GetServiceOrCreateInstance<RuntimeWarnings>(services);

    internal void Run(RoutePattern pattern, RequestBinder binder)
    {
        if (pattern.Parameters.Count == 0)
            return;

        MemberSource[] sources = [.. (binder as MemberBinder)?.Sources ?? (binder as BodyBinder)?.Sources ?? []];
        IEnumerable<string> problems =
            from parameter in pattern.Parameters
            where !Array.Exists(sources, source => BindsParameter(parameter, source))
            from source in sources
            where source is BodySource or TextSource { Location: ValueLocation.Query or ValueLocation.Form }
            let member = source.Member
            where (pattern.GetParameter(member.Name) ?? pattern.GetParameter(member.JsonName)) is null
            where IsAlike(parameter.Name, member.Name) || IsAlike(parameter.Name, member.JsonName)
            select $"{SourceFinder.Describe(member)} does not come from the route parameter {{{parameter.Name}}}, so "
                + "a client can send a value that differs from the path. Give the parameter the name of the member, or "
                + $"add [FromRoute(Name = \"{parameter.Name}\")] to the member.";
        foreach (string problem in problems)
            Warnings.Warn(WarningCode.RouteParameterNotBound, problem);
    }

    private static bool BindsParameter(RoutePatternParameterPart parameter, MemberSource source) =>
        source.Location == ValueLocation.Route
        && source.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);

    private static bool IsAlike(string one, string other) => string.Concat(one.Where(char.IsLetterOrDigit))
        .Equals(string.Concat(other.Where(char.IsLetterOrDigit)), StringComparison.OrdinalIgnoreCase);
}
