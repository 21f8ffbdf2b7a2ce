using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Fails startup for handlers of an <see cref="IRunEvent"/> that Catga cannot call.</summary>
internal sealed class RunEventHandlerCheck(IServiceProvider services) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        foreach (Route route in services.GetRequiredService<RouteCatalog>().Routes.DistinctBy(each => each.MessageType))
        {
            if (RunEventNames.FindCommand(route.MessageType) is { } command
                && FindMistake(route.MessageType, command) is { } mistake)
            {
                string name = RunEventNames.Of(route.MessageType, TypeNames.Of(command));
                report.Refuse($"The handler of {name} cannot be used. {mistake}");
            }
        }

        return default;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A request that is sent keeps its interface.")]
    private static bool IsRequest(Type type) => Array.Exists(
        type.GetInterfaces(), each => each.IsGenericType && each.GetGenericTypeDefinition() == typeof(IRequest<>));

    private string? FindMistake(Type runEvent, Type command)
    {
        if (command.IsAbstract || !IsRequest(command))
        {
            return "Catga sends this event only for the exact type of a command, so add a handler for each command. To "
                + "learn that an event handler has failed, let it enqueue a command that does the work.";
        }

        MessageSerializerOptions messages = services.GetRequiredService<IOptions<MessageSerializerOptions>>().Value;
        return messages.Json.TryGetTypeInfo(runEvent, out _)
            ? null
            : "The JSON options do not contain the event. Add it to a JsonSerializerContext in "
                + "MessageSerializerOptions.Json.TypeInfoResolverChain.";
    }
}
