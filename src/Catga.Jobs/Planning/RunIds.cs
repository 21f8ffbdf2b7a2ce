using System.Globalization;
using System.Text;
using Catga.Cluster.Receiving;

namespace Catga.Jobs.Planning;

/// <summary>Calculates ids. Those that follow from a job or a run are the same on every node.</summary>
internal static class RunIds
{
    // The table of the scheduler has no column that tells which ids the caller has chosen, so the ids show it.
    private static ReadOnlySpan<byte> Generated => [0xCA, 0x76, 0xA0];

    /// <summary>Creates the id of a delayed command that is in no queue.</summary>
    internal static Guid Generate(DateTimeOffset now) =>
        new([.. Guid.CreateVersion7(now).ToByteArray().AsSpan(..^Generated.Length), .. Generated]);

    internal static bool IsGenerated(Guid id) => id.ToByteArray().AsSpan().EndsWith(Generated);

    /// <summary>Returns the id of the run that is due at this time.</summary>
    internal static Guid Of(string job, DateTimeOffset due) =>
        Digest(string.Create(CultureInfo.InvariantCulture, $"{due.UtcTicks} {job}"));

    /// <summary>
    /// Returns the id under which the command of a run is sent. After a crash, the same attempt is repeated with the
    /// same id, so that it takes effect once. After a failure, a new attempt needs another id, because the failure is
    /// recorded as the answer to the first one.
    /// </summary>
    internal static Guid OfCommand(JobRun run) =>
        run.Failures == 0 ? run.Id : Digest(string.Create(CultureInfo.InvariantCulture, $"{run.Failures} {run.Id}"));

    /// <summary>Returns the id by which the inbox tells one run of a job from the others.</summary>
    internal static Guid OfMessage(JobRun run) => Digest($"message {run.Id}");

    private static Guid Digest(string text) => AttemptIds.Of(Encoding.UTF8.GetBytes(text));
}
