using System.Data;
using System.Reflection;
using System.Reflection.Emit;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Finds the methods that a class calls, also in lambdas and async methods.</summary>
/// <remarks>An analyzer cannot warn about such calls: a handler's project does not know the service's setup.</remarks>
internal static class CalledMethodFinder
{
    private const byte MethodDefinitions = 0x06;
    private const byte MemberReferences = 0x0A;
    private const byte GenericMethods = 0x2B;
    private const int CallLength = 5;

    private const BindingFlags DeclaredMembers = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Lists the called methods' names.</summary>
    internal static IEnumerable<string> Of(Type type) => MethodsOf(type).SelectMany(Of);

    /// <summary>Lists the methods that a class and its nested classes declare.</summary>
    internal static IEnumerable<MethodInfo> MethodsOf(Type type) =>
        type.GetMethods(DeclaredMembers)
            .Concat(Try(() => type.GetNestedTypes(DeclaredMembers))?.SelectMany(MethodsOf) ?? []);

    /// <summary>Lists the methods that a method calls, or for which it creates a delegate.</summary>
    internal static IEnumerable<MethodInfo> TargetsOf(MethodInfo method) =>
        FindOperands(method, static (code, at) => IsCall(code, at) || LoadsMethod(code, at)).OfType<MethodInfo>();

    /// <summary>Returns the names of the methods that one method calls directly.</summary>
    internal static IEnumerable<string> Of(MethodInfo method) => FindOperands(method, IsCall).Select(each => each.Name);

    private static IEnumerable<MethodBase> FindOperands(MethodInfo method, Func<byte[], int, bool> isInstruction)
    {
        byte[] code = Try(() => method.GetMethodBody()?.GetILAsByteArray()) ?? [];
        return
            from at in Enumerable.Range(0, int.Max(0, code.Length - CallLength))
            where isInstruction(code, at)
            where code[at + CallLength - 1] is MethodDefinitions or MemberReferences or GenericMethods
            select Try(() => method.Module.ResolveMethod(
                BitConverter.ToInt32(code, at + 1),
                method.DeclaringType!.GetGenericArguments(),
                method.GetGenericArguments())) into called
            where called is not null
            select called;
    }

    private static bool IsCall(byte[] code, int at) =>
        code[at] == OpCodes.Call.Value || code[at] == OpCodes.Callvirt.Value;

    // These instructions have two bytes.
    private static bool LoadsMethod(byte[] code, int at) =>
        at > 0 && (short)((code[at - 1] << 8) | code[at]) is var instruction
        && (instruction == OpCodes.Ldftn.Value || instruction == OpCodes.Ldvirtftn.Value);

    /// <summary>Returns null if reflection cannot read the code.</summary>
    internal static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (SystemException)
        {
            // The bytes only looked like a call, or the program lacks an assembly that the method would need.
            return null;
        }
    }
}
