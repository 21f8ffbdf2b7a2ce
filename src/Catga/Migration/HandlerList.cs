using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Migration;

/// <summary>
/// Lists the behaviors and handlers of every message, so that you can compare an application before and after its
/// migration from MediatR.
/// </summary>
public static class HandlerList
{
    internal const string NeedsReflection = "The messages are found by reflection.";

    /// <summary>Lists what Catga and MediatR would run for each message type in the loaded assemblies.</summary>
    /// <remarks>
    /// This method resolves every handler and behavior in a new scope, so their constructors run. It sends no message.
    /// </remarks>
    /// <param name="services">The application's services. The host does not have to be started.</param>
    /// <returns>
    /// The messages that have handlers, sorted by name. Below each one are its behaviors and handlers, one per line, in
    /// the order in which they run. If the container cannot create them, the line names the exception instead.
    /// </returns>
    [RequiresDynamicCode(NeedsReflection)]
    [RequiresUnreferencedCode(NeedsReflection)]
    public static async Task<string> CreateAsync(IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(services);
        StringBuilder list = new();
        Type[] types = [.. FindAssemblies().SelectMany(LoadTypes)];
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            MediatRPipeline mediatR = new(scope.ServiceProvider, types);
            foreach (Type message in FindMessages(types).OrderBy(type => type.ToString(), StringComparer.Ordinal))
            {
                if (Describe(message, scope.ServiceProvider, mediatR) is [_, ..] steps)
                    list.Append(message).Append("\n  ").AppendJoin("\n  ", steps).Append('\n');
            }
        }

        return list.ToString();
    }

    [RequiresDynamicCode(NeedsReflection)]
    [RequiresUnreferencedCode(NeedsReflection)]
    private static string[] Describe(Type message, IServiceProvider services, MediatRPipeline mediatR)
    {
        try
        {
            return
            [
                .. ResolveSteps(message, services).Concat(mediatR.Resolve(message))
                    .Select(step => step.GetType()).Where(step => !IsAsyncBoundary(step)).Select(NameOf),
            ];
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // For example, a constructor needs an HTTP request. The other messages can still be compared.
            return [$"cannot be created: {failure.GetBaseException().GetType().Name}"];
        }
    }

    private static IEnumerable<object> ResolveSteps(Type message, IServiceProvider services)
    {
        if (services.GetService<MediatorRoot>() is not { } root)
            return [];

        if (message.IsAssignableTo(typeof(INotification)))
        {
            BoundRoute notification = root.FindNotification(message);
            return notification.Subscriptions.SelectMany(each => notification.ResolveHandlers(each, services));
        }

        try
        {
            BoundRoute request = root.FindRequest(message);
            return request.Route is HandlerRoute { IsInternal: false } route
                ? request.Behaviors.Select(behavior => services.GetRequiredService(behavior.Type))
                    .Append(route.HandlerOf(request, services))
                : [];
        }
        catch (MissingHandlerException)
        {
            return [];
        }
    }

    // A closed generic message is found through the interface of its handler.
    [RequiresUnreferencedCode(NeedsReflection)]
    private static IEnumerable<Type> FindMessages(Type[] types) =>
        types.SelectMany(type => type.GetInterfaces().SelectMany(each => each.GenericTypeArguments).Append(type))
            .Where(type => type is { IsAbstract: false, ContainsGenericParameters: false })
            .Distinct()
            .Where(type => Array.Exists(type.GetInterfaces(), each => each is
            {
                Namespace: "Catga" or "MediatR",
                Name: "IRequest" or "IRequest`1" or "IStreamRequest`1" or "INotification",
            }));

    // Returns the loaded assemblies that reference one of the libraries, directly or through others.
    [RequiresUnreferencedCode(NeedsReflection)]
    private static IEnumerable<Assembly> FindAssemblies()
    {
        Assembly[] loaded = AppDomain.CurrentDomain.GetAssemblies();
        HashSet<string?> names = new(["Catga.Abstractions", "MediatR", "MediatR.Contracts"], StringComparer.Ordinal);
        int known;
        do
        {
            known = names.Count;
            names.UnionWith(loaded.Where(each => each.GetReferencedAssemblies().Any(used => names.Contains(used.Name)))
                .Select(each => each.GetName().Name));
        }
        while (names.Count > known);

        return loaded.Where(assembly => names.Contains(assembly.GetName().Name));
    }

    [RequiresUnreferencedCode(NeedsReflection)]
    private static IEnumerable<Type> LoadTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException failure)
        {
            return failure.Types.OfType<Type>();
        }
    }

    // The converter adds this behavior in place of those of MediatR. A file-local class has a prefix in its name.
    private static bool IsAsyncBoundary(Type step) =>
        step.Name.EndsWith("MediatRAsyncBoundary`2", StringComparison.Ordinal);

    // The converter nests a behavior with one of these names in each processor.
    private static string NameOf(Type step) =>
        step is { DeclaringType: { } processor, Name: "BeforeHandler`1" or "AfterHandler" }
            ? NameOf(processor)
            : (step.IsGenericType ? step.GetGenericTypeDefinition() : step).FullName!;
}
