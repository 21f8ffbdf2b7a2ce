using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Catga.Execution;

/// <summary>Determines whether a handler may have observed its cancellation. Assumes so when in doubt.</summary>
/// <remarks>
/// A handler that exits its loop early returns the same success as one that has finished. But a handler that never
/// reads its token always finishes.
/// </remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = InDoubtMessage)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = InDoubtMessage)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = InDoubtMessage)]
internal static class CancellationTokenUsage
{
    private const string InDoubtMessage = "Trimming removes no code that runs. Without the code, the answer is yes.";
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    internal static bool MayRead(CommandTarget target) => MayRead(target.HandlerType, target.Type);

    internal static bool MayRead(Type handler, Type messageType)
    {
        if (AttributeReader.Find<CommitOnCancellationAttribute>(handler) is not null)
            return false;

        MethodInfo[] methods = FindMethods(handler, messageType);
        return !RuntimeFeature.IsDynamicCodeSupported || methods.Length == 0
            || Array.Exists(methods, method => FindTokens(method) is not []);
    }

    /// <summary>Whether the handler counts as using a token in this Debug build, but may not in Release.</summary>
    /// <remarks>Debug has a field for each local variable, and Release only for those used across an await.</remarks>
    internal static bool DependsOnBuild(Type handler, Type messageType) =>
        RuntimeFeature.IsDynamicCodeSupported
        && AttributeReader.Find<DebuggableAttribute>(handler.Assembly) is { IsJITOptimizerDisabled: true }
        && AttributeReader.Find<CommitOnCancellationAttribute>(handler) is null
        && AttributeReader.Find<RollBackOnCancellationAttribute>(handler) is null
        && FindMethods(handler, messageType) is [var method] && FindTokens(method) is [_, ..] tokens
        && Array.TrueForAll(tokens, token => token.Name.StartsWith('<'));

    private static MethodInfo[] FindMethods(Type handler, Type messageType) =>
        Array.FindAll(handler.GetMethods(Members), method =>
            method.Name.EndsWith("HandleAsync", StringComparison.Ordinal)
            && method.GetParameters() is [var message, _] && message.ParameterType.IsAssignableFrom(messageType));

    /// <summary>Returns the tokens that the method's state machine uses; null if it has no state machine.</summary>
    /// <remarks>It has a field for each parameter that it uses. In a Debug build, it has the others too.</remarks>
    private static FieldInfo[]? FindTokens(MethodInfo method)
    {
        if (method.GetCustomAttribute<AsyncStateMachineAttribute>()?.StateMachineType is not { } machine)
            return null;

        byte[]? code = machine.IsGenericType
            ? null
            : machine.GetMethod(nameof(IAsyncStateMachine.MoveNext), Members)?.GetMethodBody()?.GetILAsByteArray();
        return Array.FindAll(machine.GetFields(Members), member => member.FieldType == typeof(CancellationToken)
            && (code is null || code.AsSpan().IndexOf(BitConverter.GetBytes(member.MetadataToken)) >= 0));
    }
}
