namespace Catga.AspNetCore.Binding;

/// <summary>Reads the value of one member from HTTP requests.</summary>
internal abstract class MemberSource(RequestMember member, ValueLocation location, string name)
{
    internal RequestMember Member { get; } = member;

    internal ValueLocation Location { get; } = location;

    /// <summary>The name by which the client sends the value.</summary>
    internal string Name { get; } = name;

    /// <summary>Whether a request without the value is rejected.</summary>
    internal virtual bool IsRequired => Member.IsRequired;

    internal abstract ValueTask<MemberValue> ReadAsync(RequestInput input);

    /// <summary>Describes the format of the value to a client. Returns null if it is not known.</summary>
    internal virtual string? Describe() => null;
}
