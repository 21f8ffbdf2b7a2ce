using System.Globalization;
using System.Text;
using Catga.Redelivery;
using Catga.Tenancy;

namespace Catga.Jobs.Planning;

/// <summary>Calculates IDs. Those derived from a job or a run are the same on every node.</summary>
internal static class RunIds
{
    /// <summary>How much the due times of a repeated call can differ, because a caller calculates them again.</summary>
    internal static readonly TimeSpan TimeOfRetry = TimeSpan.FromMinutes(1);

    /// <summary>Returns the IDs of a timer. It needs two, because its handler can set it again while it runs.</summary>
    internal static Guid[] OfTimer(string owner, string name, Tenant? tenant = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(owner);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return
        [
            .. from slot in Enumerable.Range(0, 2)
               let id = Digest(string.Create(CultureInfo.InvariantCulture, $"{slot} {name.Length} {name} {owner}"))
               select RunIdSuffix.Timer.WriteTo(tenant is null ? id : Tenant.Derive(tenant.Id, id)),
        ];
    }

    internal static bool IsOfTimer(Guid id) => RunIdSuffix.Timer.Matches(id);

    /// <summary>Returns the ID that detects duplicate work. A timer reuses its run IDs for new work.</summary>
    internal static Guid OfWork(JobRun run) => IsOfTimer(run.Id)
        ? Digest(string.Create(CultureInfo.InvariantCulture, $"{run.Id} {run.DueAt.UtcTicks} {run.Content}"))
        : FindOriginal(run) ?? run.Id;

    /// <summary>Returns the ID for one of two runs that had the same ID before one was moved into a queue.</summary>
    internal static Guid OfMoved(JobRun run) =>
        Digest(string.Create(CultureInfo.InvariantCulture, $"moved {run.Id} {run.DueAt.UtcTicks}"));

    /// <summary>Records the ID under which a run has started before it was moved into a queue.</summary>
    internal static JobRun WithOriginal(JobRun run, Guid id) => WithOtherId(run, JobRun.MovedHeader, id);

    internal static Guid? FindOriginal(JobRun run) => FindOtherId(run, JobRun.MovedHeader);

    /// <summary>Records a second ID of a run in a header.</summary>
    internal static JobRun WithOtherId(JobRun run, string header, Guid id) => run.WithHeader(header, $"{run.Id} {id}");

    /// <summary>Returns that ID, or null. A run that has inherited the header from another one has none.</summary>
    internal static Guid? FindOtherId(JobRun run, string header) =>
        run.Headers?.GetValueOrDefault(header)?.Split(' ') is [var own, var original]
        && Guid.TryParse(own, out Guid id) && id == run.Id
            ? Guid.Parse(original)
            : null;

    /// <summary>Returns the id of the run that is due at this time.</summary>
    internal static Guid Of(string job, DateTimeOffset due) =>
        Digest(string.Create(CultureInfo.InvariantCulture, $"{due.UtcTicks} {job}"));

    /// <summary>Returns the ID of the first item of a batch that starts at this time.</summary>
    internal static Guid OfBatch(Guid batch, DateTimeOffset start) =>
        Digest(string.Create(CultureInfo.InvariantCulture, $"batch {batch} {start.UtcTicks}"));

    /// <summary>Returns the id by which the inbox tells one run of a job from the others.</summary>
    internal static Guid OfMessage(JobRun run) => Digest($"message {run.Id}");

    /// <summary>Returns the message ID of a failure event. A run can fail again, and its ID can be reused.</summary>
    internal static Guid OfFailure(JobRun run) => Digest(
        string.Create(CultureInfo.InvariantCulture, $"failure {OfWork(run)} {run.Version} {run.EndedAt?.UtcTicks}"));

    /// <summary>Returns the message ID of a stop event.</summary>
    internal static Guid OfStop(JobRun run) => Digest($"stop {OfFailure(run)}");

    private static Guid Digest(string text) => AttemptIds.Of(Encoding.UTF8.GetBytes(text));
}
