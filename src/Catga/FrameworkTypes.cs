using System.Collections.Concurrent;
using System.Reflection;

namespace Catga;

/// <summary>Distinguishes the types of .NET, ASP.NET Core and Entity Framework from all others.</summary>
/// <remarks>Their signatures decide, because an application can have a namespace such as Microsoft.eShop.</remarks>
internal static class FrameworkTypes
{
    private static readonly ConcurrentDictionary<Assembly, bool> Known = new();

    // The generator has the same list.
    internal static bool Contain(Type? type) => type is not null && Known.GetOrAdd(
        type.Assembly,
        static assembly => Convert.ToHexStringLower(assembly.GetName().GetPublicKeyToken() ?? [])
            is "7cec85d7bea7798e" or "b03f5f7f11d50a3a" or "b77a5c561934e089" or "cc7b13ffcd2ddd51"
            or "31bf3856ad364e35" or "adb9793829ddae60");
}
