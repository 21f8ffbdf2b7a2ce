using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>A behavior that was added to all requests whose types satisfy its constraints.</summary>
[RequiresDynamicCode(NeedsJit)]
[RequiresUnreferencedCode(NeedsJit)]
internal sealed class OpenBehavior(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
    ServiceLifetime lifetime,
    int order) : RunTimeBehavior(new ChainPart(type, lifetime))
{
    internal const string NeedsJit =
        "The behavior's generic types are constructed at run time. With trimming or Native AOT, put [PipelineBehavior] "
        + "on the handlers or on the assembly instead.";

    /// <summary>Chooses among the requests that fit the behavior; null for all of them.</summary>
    internal Func<HandlerRoute, bool>? Applies { get; init; }

    internal static bool IsBehavior(Type type) =>
        type is { IsClass: true, IsAbstract: false }
        && Array.Exists(type.GetInterfaces(), each => each.IsGenericType
            && (each.GetGenericTypeDefinition() == typeof(IPipelineBehavior<,>)
                || each.GetGenericTypeDefinition() == typeof(IStreamPipelineBehavior<,>)));

    internal override BehaviorPart? PartFor(HandlerRoute route) =>
        !route.IsBackground && Applies?.Invoke(route) != false && Close(route.BehaviorInterface) is { } closed
            ? new BehaviorPart(closed, lifetime, order, BehaviorSource.RunTime)
            : null;

    // A behavior can be Audit<TRequest, TResponse>, but also ForLists<TRequest, TItem> for responses of List<TItem>.
    // Reflection has no method that checks constraints, so the exception is the only way to learn that one is violated.
    [return: DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)]
    private Type? Close(Type behaviorInterface)
    {
        if (!type.IsGenericTypeDefinition)
            return type.IsAssignableTo(behaviorInterface) ? type : null;

        foreach (Type pattern in type.GetInterfaces())
        {
            Type?[] arguments = new Type?[type.GetGenericArguments().Length];
            Match(pattern, behaviorInterface, arguments);
            if (Array.IndexOf(arguments, null) >= 0)
                continue;

            try
            {
                Type closed = type.MakeGenericType(arguments!);
                if (closed.IsAssignableTo(behaviorInterface))
                    return closed;
            }
            catch (ArgumentException)
            {
                // The message violates a constraint.
            }
        }

        return null;
    }

    // Finds the type arguments with which the pattern could become the given type.
    private static void Match(Type pattern, Type type, Type?[] arguments)
    {
        if (pattern.IsGenericParameter)
        {
            arguments[pattern.GenericParameterPosition] = type;
        }
        else if (pattern.IsArray && type.IsArray)
        {
            Match(pattern.GetElementType()!, type.GetElementType()!, arguments);
        }
        else if (pattern.IsGenericType && type.IsGenericType
            && pattern.GetGenericTypeDefinition() == type.GetGenericTypeDefinition())
        {
            foreach ((Type inner, Type argument) in pattern.GetGenericArguments().Zip(type.GetGenericArguments()))
                Match(inner, argument, arguments);
        }
    }
}
