using Catga.Jobs.Execution;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Validates the attributes and the limits of queues.</summary>
internal sealed class QueueConfigurationCheck(IServiceProvider services) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        BackgroundHandlerRegistry handlers = services.GetRequiredService<BackgroundHandlerRegistry>();
        BackgroundHandlerDescriptor[] marked = [.. handlers.All.Where(handler => handler.IsMarked)];
        foreach (BackgroundHandlerDescriptor handler in marked)
        {
            if (BackgroundHandlerRegistry.FindMistake(handler.Settings) is { } mistake)
                report.Refuse($"[Background] on {handler.Target.HandlerType.Name} is invalid: {mistake}.");
            if (handler is { Settings.KeepsResult: true, Target: { IsEvent: false, ResponseType: var response } }
                && !services.GetRequiredService<IOptions<MessageSerializerOptions>>().Value.Json
                    .TryGetTypeInfo(response, out _))
            {
                report.Refuse(
                    $"{handler.Target.HandlerType.Name} has KeepsResult, but the JSON options do not contain "
                    + $"{response}. Add it to a JsonSerializerContext in "
                    + "MessageSerializerOptions.Json.TypeInfoResolverChain.");
            }

            if (handler is { Settings: { KeepsResult: true, SkipsDuplicates: true }, Target.IsEvent: false })
            {
                report.Add(
                    WarningCode.SkippedRunHasNoResult,
                    $"{TypeNames.Of(handler.Target.HandlerType)} has both KeepsResult and SkipsDuplicates. A skipped "
                    + $"command has no result, so its caller gets {RunErrorCodes.Stopped}, or the state \"canceled\" "
                    + "from MapBackground. Remove one of the two options.");
            }
        }

        JobOptions options = services.GetRequiredService<IOptions<JobOptions>>().Value;
        foreach (string unused in options.QueueLimits.Keys.Concat(options.TotalQueueLimits.Keys)
            .Concat(options.QueueRatesPerHour.Keys).Except(handlers.Queues, StringComparer.OrdinalIgnoreCase))
        {
            report.Add(
                WarningCode.UnusedQueueLimit,
                $"The queue {unused} has a limit, but no handler has [Background(Queue = \"{unused}\")]. The handlers "
                + $"use these queues: {StartupReport.List(handlers.Queues)}.");
        }

        return default;
    }
}
