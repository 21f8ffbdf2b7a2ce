using Catga.Jobs.Execution;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs;

/// <summary>Checks a release against the work that is waiting.</summary>
public static class UnreadableWorkExtensions
{
    /// <summary>
    /// Finds the waiting runs, timers, saved jobs and outbox messages that this release cannot read, or whose commands
    /// it has no handler for. The check changes nothing.
    /// </summary>
    /// <remarks>
    /// With a database, the application does not have to be started, so you can check a release before you deploy it.
    /// With the replicated store, call this method on the leader.
    /// </remarks>
    /// <param name="services">The services of the application.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>One item for each message and problem; none if all work is readable.</returns>
    public static Task<IReadOnlyList<UnreadableWork>> FindUnreadableWorkAsync(
        this IServiceProvider services, CancellationToken cancellationToken = default) =>
        services.GetRequiredService<UnreadableWorkFinder>().FindAsync(int.MaxValue, cancellationToken);
}
