namespace Catga.Compare.Load;

/// <summary>The application that a workload needs. Workloads with the same setup share its processes.</summary>
internal enum Setup
{
    /// <summary>One replica on PostgreSQL.</summary>
    Database,

    /// <summary>One replica on PostgreSQL, whose events go through RabbitMQ.</summary>
    Broker,

    /// <summary>Three processes with the replicated store.</summary>
    Cluster,

    /// <summary>One process with the replicated store.</summary>
    Store,
}

/// <summary>A path that is measured.</summary>
/// <param name="Name">Its name on the command line and in the table.</param>
/// <param name="Setup">The application that runs it.</param>
/// <param name="Operations">The operations in one turn, which take about 0.15 s. Zero if the replicas idle.</param>
internal sealed record Workload(string Name, Setup Setup, int Operations)
{
    /// <summary>All workloads. Each setup idles first, before a load has added threads and connections.</summary>
    public static IReadOnlyList<Workload> All { get; } =
    [
        new("idle-database", Setup.Database, 0),
        new("send", Setup.Database, 100_000),
        new("command", Setup.Database, 200),
        new("enqueue", Setup.Database, 160),
        new("outbox", Setup.Database, 120),
        new("rabbitmq", Setup.Broker, 300),
        new("idle-raft", Setup.Cluster, 0),
        new("forward", Setup.Cluster, 600),
        new("store-write", Setup.Cluster, 200),
        new("restart", Setup.Cluster, 500) { MeasuresRestart = true },
        new("large-put", Setup.Store, 20),
        new("replies", Setup.Store, 100_000) { MeasuresHeap = true },
    ];

    /// <summary>Whether it runs one long turn in each round, to measure the memory that its operations keep.</summary>
    public bool MeasuresHeap { get; init; }

    /// <summary>Whether its operations only fill the store, to measure the startup of all replicas.</summary>
    public bool MeasuresRestart { get; init; }

    public bool IsIdle => Operations == 0;

    public static Workload Find(string name) => All.SingleOrDefault(workload => workload.Name == name)
        ?? throw new InvalidOperationException(
            $"There is no workload {name}. Choose from {string.Join(", ", All.Select(workload => workload.Name))}.");
}
