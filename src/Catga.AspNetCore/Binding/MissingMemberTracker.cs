namespace Catga.AspNetCore.Binding;

/// <summary>Remembers required members that a client omitted, until the application completes the request.</summary>
internal sealed class MissingMemberTracker
{
    private static readonly object Key = new();

    private readonly IReadOnlyList<(MissingMember Member, object? Value)> _members;

    private MissingMemberTracker(BoundRequest bound) =>
        _members = [.. bound.Missing.Select(missing => (missing, missing.Member.ReadFrom(bound.Request)))];

    internal static void Remember(HttpContext context, BoundRequest bound)
    {
        if (bound.Missing.Count > 0)
            context.Items[Key] = new MissingMemberTracker(bound);
    }

    /// <summary>Reports the members that the application has not set either. Returns null if there are none.</summary>
    internal static CatgaError? Find(HttpContext context, object request)
    {
        if (!context.Items.Remove(Key, out object? value) || value is not MissingMemberTracker missing)
            return null;
        (string, string)[] problems =
        [
            .. missing._members
                .Where(each => Equals(each.Value, each.Member.Member.ReadFrom(request)))
                .Select(each => each.Member.Problem),
        ];
        return problems.Length == 0 ? null : BindingErrorFactory.Of(problems);
    }
}
