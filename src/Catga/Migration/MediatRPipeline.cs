using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Migration;

/// <summary>Resolves the services that MediatR would resolve for a message, without a reference to MediatR.</summary>
[RequiresDynamicCode(HandlerList.NeedsReflection)]
[RequiresUnreferencedCode(HandlerList.NeedsReflection)]
internal static class MediatRPipeline
{
    internal static IEnumerable<object> Resolve(Type message, IServiceProvider services)
    {
        // Before version 12, a request without a response also implements IRequest<Unit>, which then takes precedence.
        Type? contract = message.GetInterfaces()
            .Where(each => each is { Namespace: "MediatR", Name: not "IBaseRequest" })
            .OrderByDescending(each => each.IsGenericType).FirstOrDefault();
        Type[] types = [message, .. contract?.GenericTypeArguments ?? []];
        return contract?.Name switch
        {
            "INotification" => ResolveAll(services, "INotificationHandler", message),
            "IRequest`1" => ResolveRequest(services, "IRequestHandler", types, "IPipelineBehavior", types),
            "IRequest" => ResolveRequest(
                services, "IRequestHandler", types, "IPipelineBehavior", [message, Find("Unit")!]),
            "IStreamRequest`1" =>
                ResolveRequest(services, "IStreamRequestHandler", types, "IStreamPipelineBehavior", types),
            _ => [],
        };
    }

    private static IEnumerable<object> ResolveRequest(
        IServiceProvider services, string handler, Type[] handlerTypes, string behavior, Type[] behaviorTypes)
    {
        if (Close(handler, handlerTypes) is not { } service || services.GetService(service) is not { } instance)
            return [];

        // Processors appear as the nested behaviors that they become: the last post-processor is the outermost one.
        return ResolveAll(services, behavior, behaviorTypes).SelectMany(step => step.GetType().Name switch
        {
            "RequestPreProcessorBehavior`2" => ResolveAll(services, "Pipeline.IRequestPreProcessor", handlerTypes[0]),
            "RequestPostProcessorBehavior`2" =>
                ResolveAll(services, "Pipeline.IRequestPostProcessor", behaviorTypes).Reverse(),
            _ => [step],
        }).Append(instance);
    }

    private static IEnumerable<object> ResolveAll(IServiceProvider services, string name, params Type[] arguments) =>
        Close(name, arguments) is { } service ? services.GetServices(service).OfType<object>() : [];

    private static Type? Close(string name, Type[] arguments) =>
        Find($"{name}`{arguments.Length}")?.MakeGenericType(arguments);

    private static Type? Find(string name) =>
        Type.GetType($"MediatR.{name}, MediatR") ?? Type.GetType($"MediatR.{name}, MediatR.Contracts");
}
