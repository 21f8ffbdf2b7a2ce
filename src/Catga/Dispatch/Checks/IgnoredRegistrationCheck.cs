using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Throws for registrations that would otherwise be silently ignored.</summary>
internal static class IgnoredRegistrationCheck
{
    internal static void Run(RouteCatalog catalog)
    {
        foreach (ServiceDescriptor descriptor in catalog.Services)
        {
            if (descriptor.ServiceType.IsConstructedGenericType)
                Check(descriptor.ServiceType, catalog);
        }

        foreach (RunTimeBehavior behavior in catalog.RunTimeBehaviors)
        {
            if (behavior.MessageType is { } messageType && catalog.Find(messageType) is null)
            {
                throw new InvalidOperationException(
                    $"The behavior {behavior.Service.Type} is registered for {messageType}, which has no handler. "
                    + (catalog.HasModules
                        ? "Register the handler, or remove the behavior."
                        : "Call AddCatga() where you register the services. It registers the handlers."));
            }
        }
    }

    private static void Check(Type service, RouteCatalog catalog)
    {
        Type definition = service.GetGenericTypeDefinition();
        if (definition == typeof(IRequestHandler<>) && !catalog.Services.Any(other =>
            other.ServiceType.GenericTypeArguments.Length == 2 && other.ServiceType.IsAssignableFrom(service)))
        {
            throw new InvalidOperationException(
                $"A handler is registered as {service}, but Catga does not use this service type. Register it as "
                + $"IRequestHandler<{service.GenericTypeArguments[0].Name}, Unit>.");
        }

        if (IsHandlerInterface(definition) && catalog.Find(service.GenericTypeArguments[0])?.HandlerService != service)
        {
            throw new InvalidOperationException(
                $"A handler is registered as {service}, but the source generator did not discover it. Register it with "
                + "AddRequestHandler, AddStreamRequestHandler or AddNotificationHandler instead.");
        }
    }

    private static bool IsHandlerInterface(Type definition) =>
        definition == typeof(IRequestHandler<,>)
        || definition == typeof(IStreamRequestHandler<,>)
        || definition == typeof(INotificationHandler<>);
}
