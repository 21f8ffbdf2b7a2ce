using System.Collections.Concurrent;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>Decides whether the commit of a run may claim the next run with its key, and which runs qualify.</summary>
internal sealed class NextRunClaimPolicy(
    BackgroundHandlerRegistry handlers, ActiveRuns activeRuns, IOptions<JobOptions> options)
{
    private readonly ConcurrentDictionary<(string Queue, bool IsLeader), string[]> _acceptedNames = new();

    /// <summary>Returns null if the key must take the usual path, which checks the limits for all replicas.</summary>
    internal NextRunClaimRequest? Offer(ActiveRun active, BackgroundHandlerDescriptor handler) =>
        active is { Run: { HoldsKey: true, Job: "", Queue: { } queue }, Hold: null } && !activeRuns.IsStopping
        && !options.Value.HasSharedLimit(queue)
            ? new(_acceptedNames.GetOrAdd((queue, handler.NeedsLeader), static (key, self) => self.List(key), this))
            : null;

    // The worker learns of the claim only when the previous attempt returns. If it has lost the run by then, only a
    // transaction prevents a second effect.
    private string[] List((string Queue, bool IsLeader) worker) =>
    [
        .. from handler in handlers.All
           where handler.Settings.Queue == worker.Queue && handler.Target.IsTransactional
               && (worker.IsLeader || !handler.NeedsLeader)
               && (handler.Target.IsEvent || handler.Settings.SkipsDuplicates
                   || handler.Target.HandlerType.IsDefined(typeof(OneAtATimeAttribute), inherit: true))
           select handler.Target.Name,
    ];
}
