using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Migration;

/// <summary>Resolves the services that MediatR would resolve for a message, without a reference to MediatR.</summary>
[RequiresDynamicCode(HandlerList.NeedsReflection)]
[RequiresUnreferencedCode(HandlerList.NeedsReflection)]
internal sealed class MediatRPipeline(IServiceProvider services, Type[] loadedTypes)
{
    private readonly Type[] _contracts =
        Array.FindAll(loadedTypes, type => type.Namespace is "MediatR" or "MediatR.Pipeline");

    // Older versions always register the behaviors that call these classes.
    private readonly bool _handlesExceptions = loadedTypes
        .Where(type => type.Namespace != "MediatR.Pipeline").SelectMany(type => type.GetInterfaces())
        .Any(each => each.Name is "IRequestExceptionHandler`3" or "IRequestExceptionAction`2");

    internal IEnumerable<object> Resolve(Type message)
    {
        // Before version 12, a request without a response also implements IRequest<Unit>, which then takes precedence.
        Type? contract = message.GetInterfaces()
            .Where(each => each is { Namespace: "MediatR", Name: not "IBaseRequest" })
            .OrderByDescending(each => each.IsGenericType).FirstOrDefault();
        Type[] types = [message, .. contract?.GenericTypeArguments ?? []];
        return contract?.Name switch
        {
            "INotification" => ResolveAll("INotificationHandler", message),
            "IRequest`1" => ResolveRequest("IRequestHandler", types, "IPipelineBehavior", types),
            "IRequest" => ResolveRequest("IRequestHandler", types, "IPipelineBehavior", [message, Find("Unit")!]),
            "IStreamRequest`1" => ResolveRequest("IStreamRequestHandler", types, "IStreamPipelineBehavior", types),
            _ => [],
        };
    }

    private IEnumerable<object> ResolveRequest(
        string handler, Type[] handlerTypes, string behavior, Type[] behaviorTypes)
    {
        if (Close(handler, handlerTypes) is not { } service || services.GetService(service) is not { } instance)
            return [];

        // Processors appear as the nested behaviors that they become: the last post-processor is the outermost one.
        return ResolveAll(behavior, behaviorTypes).SelectMany(step => step.GetType().Name switch
        {
            "RequestPreProcessorBehavior`2" => ResolveAll("Pipeline.IRequestPreProcessor", handlerTypes[0]),
            "RequestPostProcessorBehavior`2" => ResolveAll("Pipeline.IRequestPostProcessor", behaviorTypes).Reverse(),
            "RequestExceptionProcessorBehavior`2" or "RequestExceptionActionProcessorBehavior`2" =>
                _handlesExceptions ? [step] : [],
            _ => [step],
        }).Append(instance);
    }

    private IEnumerable<object> ResolveAll(string name, params Type[] arguments) =>
        Close(name, arguments) is { } service ? services.GetServices(service).OfType<object>() : [];

    private Type? Close(string name, Type[] arguments) =>
        Find($"{name}`{arguments.Length}")?.MakeGenericType(arguments);

    private Type? Find(string name) => Array.Find(_contracts, type => type.FullName == $"MediatR.{name}");
}
