using System.Runtime.InteropServices;

namespace Catga.AspNetCore.Binding;

/// <summary>
/// A request that was built from an HTTP request. <paramref name="Missing"/> lists the required members without a
/// value, which the application can still set before the request is sent.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BoundRequest(object Request, IReadOnlyList<MissingMember> Missing);

/// <summary>A required member that the client has not sent, and the name that the client uses for it.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct MissingMember(RequestMember Member, string Name)
{
    internal (string Field, string Sentence) Problem => (Name, BindingErrorFactory.Missing(Name));
}
