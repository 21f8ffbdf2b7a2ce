using System.Reflection;
using System.Runtime.CompilerServices;
using Catga.EntityFrameworkCore.Contexts;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Follows the calls from a handler into the methods of its services. Not thread-safe.</summary>
/// <remarks>A service can have methods for other callers, and a warning must not blame the handler for those.</remarks>
internal sealed class CallGraph
{
    private readonly Dictionary<MethodInfo, MethodInfo[]> _targets = [];
    private readonly Dictionary<MethodInfo, string[]> _names = [];
    private readonly Dictionary<Type, (MethodInfo Declaration, MethodInfo Body)[]> _implementations = [];

    /// <summary>Lists the names of the methods that a handler calls, directly or through its services.</summary>
    /// <param name="handler">A handler or behavior. All of its methods count as used.</param>
    /// <param name="classes">The handler's class and the classes of its services, as generic type definitions.</param>
    internal IEnumerable<string> FindCalls(Type handler, HashSet<Type> classes)
    {
        // A call can reach a service through a base class or an extension method.
        Type[] roots = [.. WithBaseTypes(handler).Where(HandlerDatabaseAccessInspector.IsOfApplication)];
        HashSet<Assembly> assemblies = [.. classes.Concat(roots).Select(type => type.Assembly)];
        ILookup<MethodInfo, MethodInfo> bodies =
            classes.SelectMany(ImplementationsOf).ToLookup(each => each.Declaration, each => each.Body);

        HashSet<MethodInfo> used = [];
        Stack<MethodInfo> pending = new(roots.SelectMany(CalledMethodFinder.MethodsOf).Select(DefinitionOf));
        while (pending.TryPop(out MethodInfo? method))
        {
            if (!assemblies.Contains(method.Module.Assembly) || !used.Add(method))
                continue;

            foreach (MethodInfo target in TargetsOf(method))
            {
                pending.Push(target);
                foreach (MethodInfo body in bodies[DefinitionOf(target.GetBaseDefinition())])
                    pending.Push(body);
            }
        }

        return used.Where(method => IsIn(method.DeclaringType, classes)).SelectMany(NamesOf);
    }

    private static IEnumerable<Type> WithBaseTypes(Type type) =>
        type.BaseType is { } parent ? WithBaseTypes(parent).Prepend(type) : [];

    private static bool IsIn(Type? type, HashSet<Type> classes) =>
        type is not null && (classes.Contains(type) || IsIn(type.DeclaringType, classes));

    // The same method looks different for each type argument, and for each class that inherits it.
    private static MethodInfo DefinitionOf(MethodInfo method) =>
        CalledMethodFinder.Try(() => method.Module.ResolveMethod(method.MetadataToken) as MethodInfo) ?? method;

    private static IEnumerable<(MethodInfo, MethodInfo)> FindImplementations(Type type) =>
        type.GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(method => method.IsVirtual).Select(method => (First: method.GetBaseDefinition(), Second: method))
            .Concat(type.GetInterfaces().Select(type.GetInterfaceMap)
                .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods)))
            .Where(pair => pair.Second is not null)
            .Select(pair => (DefinitionOf(pair.First), DefinitionOf(pair.Second)));

    // The compiler moves the code of an async method or an iterator into a class.
    private static IEnumerable<MethodInfo> FindTargets(MethodInfo method) =>
        CalledMethodFinder.TargetsOf(method).Concat(
            CalledMethodFinder.Try(method.GetCustomAttribute<StateMachineAttribute>) is { } machine
                ? CalledMethodFinder.MethodsOf(machine.StateMachineType)
                : []);

    private (MethodInfo Declaration, MethodInfo Body)[] ImplementationsOf(Type type) =>
        _implementations.TryGetValue(type, out (MethodInfo, MethodInfo)[]? known)
            ? known
            : _implementations[type] =
                type.IsInterface ? [] : CalledMethodFinder.Try(() => FindImplementations(type).ToArray()) ?? [];

    private MethodInfo[] TargetsOf(MethodInfo method) => _targets.TryGetValue(method, out MethodInfo[]? known)
        ? known
        : _targets[method] = [.. FindTargets(method).Select(DefinitionOf).Distinct()];

    private string[] NamesOf(MethodInfo method) => _names.TryGetValue(method, out string[]? known)
        ? known
        : _names[method] = [.. CalledMethodFinder.Of(method)];
}
