using System.Globalization;
using Shared;

namespace Catga.Jobs.Load;

/// <summary>The command-line options.</summary>
/// <param name="Due">How many jobs are due at the same second. Default: 10,000.</param>
/// <param name="Waiting">How many jobs are due tomorrow. Default: 100,000.</param>
/// <param name="IdleSeconds">How long the idle scheduler is measured. Default: 10.</param>
/// <param name="Limit">How many seconds a library has for the jobs that are due. Default: 180.</param>
/// <param name="Rounds">The number of rounds. The table shows the medians. Default: 1.</param>
/// <param name="Libraries">Whose scheduled jobs are measured. Default: all.</param>
internal sealed record LoadSettings(
    int Due, int Waiting, double IdleSeconds, double Limit, int Rounds, IReadOnlyList<string> Libraries)
{
    private const string AllQueues =
        "catga,loop,wolverine,hangfire,long-transaction,other-replica,replicas-1,replicas-4,"
        + "backlog-30000,backlog-300000,key-1000,key-10000,search-1000000,many-10000";

    /// <summary>Which cases of the queues are measured. Default: all.</summary>
    public required IReadOnlyList<string> Queues { get; init; }

    /// <summary>How long a queue warms up, and how long a case of Catga alone is measured. Default: 8.</summary>
    public required double Seconds { get; init; }

    /// <summary>How many two-second measurements each library gets when queues are compared. Default: 9.</summary>
    public required int Turns { get; init; }

    /// <summary>Whether PostgreSQL flushes each commit to the disk. Default: false.</summary>
    public required bool Fsync { get; init; }

    /// <summary>Whether the commands of Catga and Wolverine are logged and validated. Default: false.</summary>
    public required bool Behaviors { get; init; }

    /// <summary>Whether Npgsql prepares the frequent statements of the compared queues. Default: false.</summary>
    public required bool Prepare { get; init; }

    public static LoadSettings Read(string[] arguments)
    {
        Dictionary<string, string> given = CommandLineOptions.Read(arguments);
        return new LoadSettings(
            int.Parse(given.GetValueOrDefault("due", "10000"), CultureInfo.InvariantCulture),
            int.Parse(given.GetValueOrDefault("waiting", "100000"), CultureInfo.InvariantCulture),
            double.Parse(given.GetValueOrDefault("idle-seconds", "10"), CultureInfo.InvariantCulture),
            double.Parse(given.GetValueOrDefault("limit", "180"), CultureInfo.InvariantCulture),
            int.Parse(given.GetValueOrDefault("rounds", "1"), CultureInfo.InvariantCulture),
            given.GetValueOrDefault("libraries", "catga,no-transaction,quartz,hangfire")
                .Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            Queues = given.GetValueOrDefault("queues", AllQueues).Split(',', StringSplitOptions.RemoveEmptyEntries),
            Fsync = bool.Parse(given.GetValueOrDefault("fsync", "false")),
            Behaviors = bool.Parse(given.GetValueOrDefault("behaviors", "false")),
            Prepare = bool.Parse(given.GetValueOrDefault("prepare", "false")),
            Turns = int.Parse(given.GetValueOrDefault("turns", "9"), CultureInfo.InvariantCulture),
            Seconds = double.Parse(given.GetValueOrDefault("seconds", "8"), CultureInfo.InvariantCulture),
        };
    }
}
