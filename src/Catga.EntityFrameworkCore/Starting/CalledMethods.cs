using System.Reflection;
using System.Reflection.Emit;

namespace Catga.EntityFrameworkCore.Starting;

/// <summary>Finds the methods of other assemblies that a class calls, also in lambdas and async methods.</summary>
/// <remarks>
/// An analyzer cannot warn of such a call, because the project of a handler does not know how the service is set up.
/// </remarks>
internal static class CalledMethods
{
    private const byte MemberReferences = 0x0A;
    private const int CallLength = 5;

    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Returns their names.</summary>
    internal static IEnumerable<string> Of(Type type) =>
        type.GetMethods(Declared).SelectMany(Of).Concat(type.GetNestedTypes(Declared).SelectMany(Of));

    private static List<string> Of(MethodInfo method)
    {
        List<string> names = [];
        try
        {
            byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
            for (int at = 0; at + CallLength <= code.Length; at++)
            {
                if ((code[at] == OpCodes.Call.Value || code[at] == OpCodes.Callvirt.Value)
                    && code[at + CallLength - 1] == MemberReferences)
                {
                    names.Add(method.Module.ResolveMethod(
                        BitConverter.ToInt32(code, at + 1),
                        method.DeclaringType!.GetGenericArguments(),
                        method.GetGenericArguments())!.Name);
                }
            }
        }
        catch (SystemException)
        {
            // The bytes only looked like a call, or the program lacks an assembly that this method would need.
        }

        return names;
    }
}
