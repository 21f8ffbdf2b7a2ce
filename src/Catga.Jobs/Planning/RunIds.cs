using System.Globalization;
using System.Text;
using Catga.Redelivery;

namespace Catga.Jobs.Planning;

/// <summary>Calculates IDs. Those derived from a job or a run are the same on every node.</summary>
internal static class RunIds
{
    /// <summary>Creates the id of a delayed command that is in no queue.</summary>
    internal static Guid Generate(DateTimeOffset now) => RunIdSuffix.Generated.WriteTo(Guid.CreateVersion7(now));

    internal static bool IsGenerated(Guid id) => RunIdSuffix.Generated.Matches(id);

    /// <summary>Returns the IDs of a timer. It needs two, because its handler can set it again while it runs.</summary>
    internal static Guid[] OfTimer(string owner, string name) =>
    [
        .. Enumerable.Range(0, 2)
            .Select(slot => Digest(string.Create(CultureInfo.InvariantCulture, $"{slot} {name.Length} {name} {owner}")))
            .Select(RunIdSuffix.Timer.WriteTo),
    ];

    internal static bool IsOfTimer(Guid id) => RunIdSuffix.Timer.Matches(id);

    /// <summary>Returns the ID that detects duplicate work. A timer reuses its run IDs for new work.</summary>
    internal static Guid OfWork(JobRun run) => IsOfTimer(run.Id)
        ? Digest(string.Create(CultureInfo.InvariantCulture, $"{run.Id} {run.DueAt.UtcTicks} {run.Content}"))
        : run.Id;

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
