using Catga.Jobs.Running;
using Catga.Starting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Looks for mistakes in the attributes and the limits of queues.</summary>
internal sealed class QueueCheck(IServiceProvider services) : IStartCheck
{
    public ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
    {
        RunRules rules = services.GetRequiredService<RunRules>();
        RunRule[] marked = [.. rules.All.Where(rule => rule.IsMarked)];
        foreach (RunRule rule in marked)
        {
            if (FindMistake(rule.Settings) is { } mistake)
                report.Refuse($"[Background] on {rule.Target.HandlerType.Name} is wrong: {mistake}.");
        }

        if (marked.Length > 0 && services.GetRequiredService<IRunStore>().WhyNoQueues is { } reason)
            report.Refuse($"{marked[0].Target.HandlerType.Name} has [Background]. {reason}");

        JobOptions options = services.GetRequiredService<IOptions<JobOptions>>().Value;
        foreach (string unused in options.QueueLimits.Keys.Concat(options.TotalQueueLimits.Keys)
            .Except(rules.Queues, StringComparer.OrdinalIgnoreCase))
        {
            report.Warn(
                $"The queue {unused} has a limit, but no handler names it with [Background(Queue = \"{unused}\")]. The "
                + $"handlers use: {StartReport.List(rules.Queues)}.");
        }

        return default;
    }

    private static string? FindMistake(BackgroundAttribute settings) => settings switch
    {
        _ when !RunRules.IsQueueName(settings.Queue) => "the name of a queue has 1 to 50 small letters, digits, "
            + $"hyphens, underscores or dots, but is \"{settings.Queue}\"",
        { MaxAttempts: < 1 } => "MaxAttempts must be at least 1",
        { FirstPauseSeconds: < 0 } or { LongestPauseSeconds: < 0 } or { TimeLimitSeconds: < 0 } =>
            "a number of seconds must not be negative",
        _ => null,
    };
}
