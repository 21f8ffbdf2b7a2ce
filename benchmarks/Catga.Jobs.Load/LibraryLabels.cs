namespace Catga.Jobs.Load;

/// <summary>The label of each case in the tables, and the guarantees that it lacks compared with Catga.</summary>
internal static class LibraryLabels
{
    public static string NameOf(string name) => name switch
    {
        "catga" => "Catga",
        "no-transaction" => "Catga with `[NotTransactional]`",
        "release" => "Catga, the earlier release",
        "keyed" => "Catga, 1,000 commands with one key",
        "mariadbkeyed" => "Catga on MariaDB, 1,000 commands with one key",
        "releasekeyed" => "The earlier release, 1,000 commands with one key",
        "quartz" => "Quartz.NET",
        "hangfire" => "Hangfire",
        "wolverine" => "Wolverine",
        "loop" => "a loop with `SKIP LOCKED`",
        _ => $"`{name}`",
    };

    public static string LackOf(string name) => name switch
    {
        "quartz" or "hangfire" or "no-transaction" => "The work and the end of its run are separate commits",
        "wolverine" => "A command runs in the process that has enqueued it, and has no claim",
        "loop" => "No attempts, no history, and no run to see or stop",
        _ => "",
    };
}
