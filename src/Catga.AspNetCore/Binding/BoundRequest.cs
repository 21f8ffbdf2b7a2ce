using System.Runtime.InteropServices;

namespace Catga.AspNetCore.Binding;

/// <summary>
/// A request that was built from an HTTP request. <paramref name="Missing"/> lists the required members without a
/// value, which the application can still set before the request is sent.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BoundRequest(object Request, IReadOnlyList<MissingMember> Missing);

/// <summary>A required member that the client has not sent.</summary>
/// <param name="Member">The member.</param>
/// <param name="Name">The name that the client uses for it.</param>
/// <param name="Location">Where the client must send it.</param>
/// <param name="Describe">Describes its format, or returns null if that is not known.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct MissingMember(
    RequestMember Member, string Name, ValueLocation Location, Func<string?> Describe)
{
    internal (string Field, string Sentence) Problem => (Name, BindingErrorFactory.Missing(Name, Location, Describe()));
}
