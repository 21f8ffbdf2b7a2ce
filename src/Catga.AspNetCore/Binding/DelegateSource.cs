namespace Catga.AspNetCore.Binding;

/// <summary>Takes a value from the application, for example a service or the logged-in user, or a form.</summary>
internal sealed class DelegateSource(
    RequestMember member, ValueLocation location, string name, Func<RequestInput, object?> read)
    : MemberSource(member, location, name)
{
    internal bool IsAlwaysMissing { get; private init; }

    /// <summary>Creates the source of a member that only the application's code sets.</summary>
    internal static DelegateSource ForUnbound(RequestMember unbound) =>
        new(unbound, ValueLocation.Server, unbound.JsonName, static _ => null) { IsAlwaysMissing = true };

    internal override ValueTask<MemberValue> ReadAsync(RequestInput input) =>
        new(read(input) is { } value ? MemberValue.Of(value) : MemberValue.Missing);
}
