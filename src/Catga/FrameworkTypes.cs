using System.Collections.Concurrent;
using System.Reflection;

namespace Catga;

/// <summary>Distinguishes the types of .NET, ASP.NET Core and Entity Framework from all others.</summary>
/// <remarks>Their signatures decide, because an application can have a namespace such as Microsoft.eShop.</remarks>
internal static class FrameworkTypes
{
    private const string KeyOfExtensions = "adb9793829ddae60";

    private static readonly ConcurrentDictionary<Assembly, string> Keys = new();

    internal static bool Contain(Type? type) =>
        type is not null && (IsOfDotNet(type) || KeyOf(type) is KeyOfExtensions);

    /// <summary>Whether a type belongs to .NET itself, as the collections do.</summary>
    /// <remarks>The generator has the same list.</remarks>
    internal static bool IsOfDotNet(Type type) => KeyOf(type)
        is "7cec85d7bea7798e" or "b03f5f7f11d50a3a" or "b77a5c561934e089" or "cc7b13ffcd2ddd51" or "31bf3856ad364e35";

    private static string KeyOf(Type type) => Keys.GetOrAdd(
        type.Assembly, static assembly => Convert.ToHexStringLower(assembly.GetName().GetPublicKeyToken() ?? []));
}
