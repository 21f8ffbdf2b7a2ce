using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Catga.Messaging;

/// <summary>Finds the code that fills a member, such as an initializer, without running that code.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimmed code cannot assign the member.")]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Trimmed code cannot assign the member.")]
internal sealed class MemberAssignmentFinder(MemberInfo member)
{
    // An operation code and a metadata token.
    private const int InstructionLength = 5;
    private const int ShortArguments = 4;

    private const BindingFlags DeclaredMembers = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly MemberInfo?[] _targets =
        [new BackingFieldAccessor(member).Field, (member as PropertyInfo)?.SetMethod];

    /// <summary>Whether a type or one of its base classes can give the member a value.</summary>
    internal bool IsAssignedIn(Type? type) => type is not null && !BackingFieldAccessor.IsOfTheFramework(type)
        && (type.GetMembers(DeclaredMembers).OfType<MethodBase>().Any(AssignsMember) || IsAssignedIn(type.BaseType));

    private bool AssignsMember(MethodBase method)
    {
        // The setter and a record's copy constructor only pass a value on.
        if (IsTarget(method) || (method.IsConstructor && method.IsDefined(typeof(CompilerGeneratedAttribute))))
            return false;

        byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        return Enumerable.Range(0, int.Max(0, code.Length - InstructionLength)).Any(at =>
            (code[at] == OpCodes.Stfld.Value || code[at] == OpCodes.Call.Value || code[at] == OpCodes.Callvirt.Value)
            && IsTarget(ReadOperand(method, code.AsSpan(at)) as MemberInfo)
            && !(IsInitializer(method, code[at]) && LoadsZero(code.AsSpan(0, at)))
            && !LoadsEmptyValue(method, code.AsSpan(0, at)) && !LoadsOwnParameter(method, code.AsSpan(0, at)));
    }

    private bool IsTarget(MemberInfo? used) =>
        used is not null && Array.Exists(_targets, target => target?.HasSameMetadataDefinitionAs(used) == true);

    // Any other code of a constructor sets an auto-property through its setter.
    private bool IsInitializer(MethodBase method, byte operation) => method.IsConstructor
        && operation == OpCodes.Stfld.Value && _targets[0]?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    // The serializer passes the default value for the parameter of an ignored member.
    private bool LoadsOwnParameter(MethodBase method, ReadOnlySpan<byte> code)
    {
        ParameterInfo? parameter = Array.Find(
            method.GetParameters(), each => member.Name.Equals(each.Name, StringComparison.OrdinalIgnoreCase));
        if (parameter is not { RawDefaultValue: null or DBNull or "" or 0 or 0L or false })
            return false;

        int argument = parameter.Position + 1;
        return argument < ShortArguments
            ? code.EndsWith([(byte)OpCodes.Ldarg_0.Value, (byte)(OpCodes.Ldarg_0.Value + argument)])
            : code.EndsWith([(byte)OpCodes.Ldarg_0.Value, (byte)OpCodes.Ldarg_S.Value, (byte)argument]);
    }

    // An initializer that assigns the default value exists only in a Debug build. The first byte can also be the
    // distance of a jump, in a conditional expression whose last alternative is zero.
    private static bool LoadsZero(ReadOnlySpan<byte> code) =>
        code.EndsWith([(byte)OpCodes.Ldarg_0.Value, (byte)OpCodes.Ldc_I4_0.Value])
        || (code.EndsWith([(byte)OpCodes.Ldarg_0.Value, (byte)OpCodes.Ldc_I4_0.Value, (byte)OpCodes.Conv_I8.Value])
            && !code[..^3].EndsWith((byte)OpCodes.Br_S.Value));

    private static bool LoadsEmptyValue(MethodBase method, ReadOnlySpan<byte> code) =>
        code.EndsWith([(byte)OpCodes.Ldarg_0.Value, (byte)OpCodes.Ldnull.Value])
        || (code.Length > InstructionLength && code[^(InstructionLength + 1)] == OpCodes.Ldarg_0.Value
            && ReadOperand(method, code[^InstructionLength..]) is "" or FieldInfo { Name: nameof(string.Empty) });

    private static object? ReadOperand(MethodBase method, ReadOnlySpan<byte> instruction)
    {
        int token = BitConverter.ToInt32(instruction[1..]);
        try
        {
            return instruction[0] == OpCodes.Ldstr.Value
                ? method.Module.ResolveString(token)
                : method.Module.ResolveMember(token, method.DeclaringType!.GetGenericArguments(), []);
        }
        catch (SystemException)
        {
            // The bytes only looked like an instruction.
            return null;
        }
    }
}
