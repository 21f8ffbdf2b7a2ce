using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reads a handler's compiled code to find the places to which it copies the key of an entity.</summary>
/// <remarks>
/// A place counts only if every assignment to it copies the key, so an empty value there can have no other origin.
/// The evaluation stack is a bit mask, whose lowest bit tells whether the top value is the key.
/// </remarks>
internal sealed class KeyCopyFinder(Type entity, IProperty key)
{
    private readonly Dictionary<string, bool> _holdsKey = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<(Module, int)> _visited = [];
    private readonly HashSet<Assembly> _assemblies = [entity.Assembly];

    /// <summary>Names a member of a message. The response itself has no member, and the empty name.</summary>
    internal static string PlaceOf(string type, string member) => member.Length == 0 ? "" : $"{type}.{member}";

    internal HashSet<string> Find(Type request, IEnumerable<Type> handlers)
    {
        foreach (MethodInfo handle in
            from handler in handlers
            from method in handler.GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            where method.Name.Split('.')[^1] is "Handle" or "HandleAsync"
            where method.GetParameters().FirstOrDefault()?.ParameterType == request
            select method)
        {
            _assemblies.Add(handle.Module.Assembly);
            Visit(handle, [.. WrappersOf(handle.ReturnType)]);
        }

        return new(_holdsKey.Where(each => each.Value).Select(each => each.Key), StringComparer.OrdinalIgnoreCase);
    }

    private static IEnumerable<Type> WrappersOf(Type type) =>
        type.IsGenericType ? type.GenericTypeArguments.SelectMany(WrappersOf).Append(type) : [];

    // Only the handler's own method has wrappers, which are the types around its response, such as CatgaResult<int>.
    private void Visit(MethodBase method, Type[] wrappers)
    {
        if (!_assemblies.Contains(method.Module.Assembly) || !_visited.Add((method.Module, method.MetadataToken)))
            return;

        if (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
            .GetMethod(nameof(IAsyncStateMachine.MoveNext), BindingFlags.NonPublic | BindingFlags.Instance) is { } body)
        {
            Visit(body, wrappers);
        }

        Dictionary<int, ulong> atTargets = [];
        (ulong stack, bool continues) = (0, true);
        foreach (Instruction step in Instruction.ListOf(method))
        {
            stack = continues
                ? stack & atTargets.GetValueOrDefault(step.Offset, ulong.MaxValue)
                : atTargets.GetValueOrDefault(step.Offset);
            stack = step.Code.OperandType == OperandType.InlineMethod
                ? Call(method, step, stack, wrappers)
                : Move(method, step, stack);
            if (step.Code.OperandType is OperandType.InlineBrTarget or OperandType.ShortInlineBrTarget)
                atTargets[step.Operand] = stack & atTargets.GetValueOrDefault(step.Operand, ulong.MaxValue);
            continues = step.Code.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);
        }
    }

    // An async method keeps its variables in fields, whose tokens differ from all indexes of local variables.
    private ulong Move(MethodBase method, Instruction step, ulong stack)
    {
        string variable = $"{method.Module.Name} {method.MetadataToken} {step.Operand}";
        bool isKey = (stack & 1) == 1;
        if (step.Operation is "stloc" or "stfld")
            Assign(variable, isKey);
        else if (step.Operation is "ldloca" or "ldflda")
            Assign(variable, isKey: false);

        stack >>= step.Pops;
        return step.Code == OpCodes.Dup ? Push(Push(stack, isKey), isKey)
            : step.Code.StackBehaviourPush == StackBehaviour.Push0 ? stack
            : Push(stack, step.Operation is "ldloc" or "ldfld" && _holdsKey.GetValueOrDefault(variable));
    }

    private ulong Call(MethodBase caller, Instruction step, ulong stack, Type[] wrappers)
    {
        MethodBase called = caller.Module.ResolveMethod(
            step.Operand,
            caller.DeclaringType?.GetGenericArguments(),
            caller.IsGenericMethod ? caller.GetGenericArguments() : null)!;
        Visit(called, []);
        if (step.Code.FlowControl != FlowControl.Call)
            return Push(stack >> step.Pops, isKey: false);

        ParameterInfo[] parameters = called.GetParameters();
        foreach (ParameterInfo parameter in parameters.Reverse())
        {
            bool isKey = (stack & 1) == 1;
            stack >>= 1;
            if (called is ConstructorInfo)
                Assign(PlaceOf(called.DeclaringType!.Name, parameter.Name ?? "?"), isKey);
            else if (called.Name is ['s', 'e', 't', '_', .. var member] && (isKey || !IsInitializing(caller, called)))
                Assign(PlaceOf(called.DeclaringType!.Name, member), isKey);
            if (parameters.Length == 1 && parameter.ParameterType == key.ClrType && IsResponse(called, wrappers))
                Assign("", isKey);
        }

        bool creates = step.Code == OpCodes.Newobj;
        stack >>= called.IsStatic || creates ? 0 : 1;
        return creates || (called is MethodInfo { ReturnType: var result } && result != typeof(void))
            ? Push(stack, called.Name == $"get_{key.Name}" && called.DeclaringType!.IsAssignableFrom(entity))
            : stack;
    }

    // A constructor assigns its parameters, which count where it is called.
    private static bool IsInitializing(MethodBase caller, MethodBase setter) =>
        caller is ConstructorInfo && caller.DeclaringType == setter.DeclaringType;

    private static bool IsResponse(MethodBase called, Type[] wrappers) => called switch
    {
        MethodInfo { IsStatic: true } factory => wrappers.Contains(factory.ReturnType),
        ConstructorInfo => wrappers.Contains(called.DeclaringType),
        _ => wrappers.Length > 0 && called.Name == nameof(AsyncTaskMethodBuilder.SetResult),
    };

    private static ulong Push(ulong stack, bool isKey) => (stack << 1) | (isKey ? 1UL : 0);

    private void Assign(string place, bool isKey) =>
        _holdsKey[place] = isKey && _holdsKey.GetValueOrDefault(place, defaultValue: true);
}
