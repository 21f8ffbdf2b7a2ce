using System.Data;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Transactions;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Finds the methods that a class calls, also in lambdas and async methods.</summary>
/// <remarks>An analyzer cannot warn about such calls: a handler's project does not know the service's setup.</remarks>
internal static class CalledMethodFinder
{
    /// <summary>The pseudo method name for a <c>catch</c> of <see cref="OperationCanceledException"/>.</summary>
    internal const string CatchesCancellation = "catch (OperationCanceledException)";

    /// <summary>The pseudo method name for a <c>catch</c> of all exceptions, or one with a filter.</summary>
    internal const string CatchesAll = "catch (Exception)";

    private const byte MethodDefinitions = 0x06;
    private const byte MemberReferences = 0x0A;
    private const byte GenericMethods = 0x2B;
    private const int CallLength = 5;

    private const BindingFlags DeclaredMembers = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Lists the called methods' names. <see cref="TransactionScope"/> methods use the class name.</summary>
    internal static IEnumerable<string> Of(Type type) => MethodsOf(type).SelectMany(Of);

    /// <summary>Lists the methods that a class and its nested classes declare.</summary>
    internal static IEnumerable<MethodInfo> MethodsOf(Type type) =>
        type.GetMethods(DeclaredMembers)
            .Concat(Try(() => type.GetNestedTypes(DeclaredMembers))?.SelectMany(MethodsOf) ?? []);

    /// <summary>Lists the methods that a method calls, or for which it creates a delegate.</summary>
    internal static IEnumerable<MethodInfo> TargetsOf(MethodInfo method) =>
        FindOperands(method, static (code, at) => IsCall(code, at) || LoadsMethod(code, at)).OfType<MethodInfo>();

    /// <summary>Returns the names of the methods that one method calls directly.</summary>
    internal static IEnumerable<string> Of(MethodInfo method)
    {
        IEnumerable<string> calls =
            from called in FindOperands(method, IsCall)
            select called.DeclaringType == typeof(TransactionScope) ? nameof(TransactionScope)
                : typeof(IDbConnection).IsAssignableFrom(called.DeclaringType) && IsAboutState(called.Name)
                    ? $"Connection.{called.Name}"
                : called.Name;
        return calls.Concat(Try(() => FindCatches(method).ToArray()) ?? []);
    }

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

    // The compiler adds a final catch-all to an async method, and a catch of object for each finally.
    private static IEnumerable<string> FindCatches(MethodInfo method) =>
        from clause in method.GetMethodBody()?.ExceptionHandlingClauses.SkipLast(IsAsync(method) ? 1 : 0) ?? []
        where clause.Flags is ExceptionHandlingClauseOptions.Clause or ExceptionHandlingClauseOptions.Filter
        let caught = clause.Flags == ExceptionHandlingClauseOptions.Filter ? typeof(Exception) : clause.CatchType
        where caught == typeof(Exception) || typeof(OperationCanceledException).IsAssignableFrom(caught)
        select caught == typeof(Exception) ? CatchesAll : CatchesCancellation;

    private static bool IsAsync(MethodInfo method) => method.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine));

    // Many other classes have methods with these names.
    private static bool IsAboutState(string name) =>
        name is "Open" or "OpenAsync" or "Close" or "CloseAsync" or "get_State";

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
