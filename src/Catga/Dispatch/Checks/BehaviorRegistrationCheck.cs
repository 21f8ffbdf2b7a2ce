using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Reports behaviors that are registered under their interface, where no chain looks for them.</summary>
internal sealed class BehaviorRegistrationCheck(RouteCatalog catalog) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        ServiceDescriptor[] registered =
            [.. catalog.Services.Where(each => !each.IsKeyedService && IsBehaviorInterface(each.ServiceType))];
        if (registered.Length > 0)
            Check(report, registered);
        return default;
    }

    private void Check(StartupReport report, ServiceDescriptor[] registered)
    {
        ChainPart[] used =
        [
            .. catalog.Routes.OfType<HandlerRoute>().SelectMany(route => route.Behaviors),
            .. catalog.RunTimeBehaviors.Select(each => each.Service),
        ];

        // An assembly scan also registers the behaviors that attributes apply.
        Type[] ignored =
        [
            .. registered
                .Select(each => each.ImplementationType ?? each.ImplementationInstance?.GetType() ?? each.ServiceType)
                .Select(DefinitionOf).Except(used.Select(part => DefinitionOf(part.Type))),
        ];
        if (ignored.Length > 0 && !Array.Exists(used, InjectsBehaviors))
        {
            report.Add(
                WarningCode.IgnoredBehavior,
                "These behaviors never run, because Catga does not resolve behaviors by their interface: "
                + $"{StartupReport.List(ignored.Select(TypeNames.Of))}. Register them with AddPipelineBehavior, or "
                + "apply them with [PipelineBehavior].");
        }
    }

    // A behavior of the application can run the registered ones itself.
    private static bool InjectsBehaviors(ChainPart part)
    {
        try
        {
            return part.Needs.Any(need => need.GenericTypeArguments.Prepend(need).Any(IsBehaviorInterface));
        }
        catch (Exception failure) when (failure is IOException or TypeLoadException)
        {
            // A behavior whose dependencies cannot be loaded runs nothing.
            return false;
        }
    }

    private static bool IsBehaviorInterface(Type type) =>
        DefinitionOf(type) == typeof(IPipelineBehavior<,>) || DefinitionOf(type) == typeof(IStreamPipelineBehavior<,>);

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;
}
