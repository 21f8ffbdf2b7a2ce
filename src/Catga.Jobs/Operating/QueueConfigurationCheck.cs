using Catga.Delivery;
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
                report.Warn(
                    WarningCode.SkippedRunHasNoResult,
                    $"{TypeNames.Of(handler.Target.HandlerType)} has both KeepsResult and SkipsDuplicates. A skipped "
                    + $"command has no result, so its caller gets {RunErrorCodes.Stopped}, or the state \"canceled\" "
                    + "from MapBackground. Remove one of the two options.");
            }
        }

        if (marked.Length > 0 && services.GetRequiredService<IRunStore>().WhyNoQueues is { } reason)
            report.Refuse($"{marked[0].Target.HandlerType.Name} has [Background]. {reason}");

        CheckEvents(report, handlers);
        JobOptions options = services.GetRequiredService<IOptions<JobOptions>>().Value;
        foreach (string unused in options.QueueLimits.Keys.Concat(options.TotalQueueLimits.Keys)
            .Concat(options.QueueRatesPerHour.Keys).Except(handlers.Queues, StringComparer.OrdinalIgnoreCase))
        {
            report.Warn(
                WarningCode.UnusedQueueLimit,
                $"The queue {unused} has a limit, but no handler has [Background(Queue = \"{unused}\")]. The handlers "
                + $"use these queues: {StartupReport.List(handlers.Queues)}.");
        }

        return default;
    }

    private void CheckEvents(StartupReport report, BackgroundHandlerRegistry handlers)
    {
        string[] ignored =
        [
            .. from target in services.GetRequiredService<EventTargetResolver>().All
               where handlers.Find(target.Name) is not { IsMarked: true }
               from subscription in target.Subscriptions
               where subscription.Handler?.Find<BackgroundAttribute>() is not null
               select TypeNames.Of(subscription.Handler!.Type),
        ];
        if (ignored.Length > 0)
        {
            report.Warn(
                WarningCode.BackgroundIgnored,
                $"[Background] does not apply to the events of these handlers: {StartupReport.List(ignored)}. "
                + (services.GetRequiredService<IRunStore>().WhyNoQueues ?? "To apply it, set Catga:Defaults to 2."));
        }
    }
}
