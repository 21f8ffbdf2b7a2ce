namespace Catga.AspNetCore.Binding;

/// <summary>
/// Stands for an optional property whose type cannot be read from the query or the form. It keeps its default value,
/// and a request that tries to set it is rejected.
/// </summary>
internal sealed class UnsupportedTypeSource(RequestMember member)
    : MemberSource(member, ValueLocation.Server, member.JsonName)
{
    internal override ValueTask<MemberValue> ReadAsync(RequestInput input) => new(
        input.Context.Request.Query.Keys.Concat(input.Form?.Keys ?? []).Any(IsForMember)
            ? input.Refuse(Name, $"{Name} cannot be bound from a query string or a form.")
            : MemberValue.Missing);

    // The key can also name a part of the value, as in "near.city" and "near[city]".
    private bool IsForMember(string key)
    {
        ReadOnlySpan<char> first = key.AsSpan().IndexOfAny('.', '[') is >= 0 and var end ? key.AsSpan(0, end) : key;
        return first.Equals(Name, StringComparison.OrdinalIgnoreCase)
            || first.Equals(Member.Name, StringComparison.OrdinalIgnoreCase);
    }
}
