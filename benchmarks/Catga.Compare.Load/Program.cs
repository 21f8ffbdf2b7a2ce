using Catga.Compare.Load;
using Catga.Compare.Load.Replicas;
using Catga.Compare.Load.Reporting;
using Catga.Outbox.Load;
using Catga.TestKit.Brokers;

// "<setup> <build> <connection>" runs one replica, which reads its instructions from the console. Otherwise, the
// program starts the servers, runs itself for each replica of both builds, and writes the table.
if (args is [string setup, "current" or "release", string connection, .. string[] options])
{
    await ReplicaProgram.RunAsync(Enum.Parse<Setup>(setup), connection, options);
    return 0;
}

LoadSettings settings = LoadSettings.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-compare-").FullName;
try
{
    await using PostgresServer postgres = await PostgresServer.StartAsync(folder);
    await using RabbitMqServer broker = new(Directory.CreateDirectory(Path.Combine(folder, "rabbitmq")).FullName);
    if (settings.Workloads.Any(workload => workload.Setup == Setup.Broker))
    {
        broker.Start();
        await broker.WaitAsync();
    }

    ReplicaLauncher launcher = new(postgres, broker.AddressOf(RabbitMqServer.User), folder, args);
    List<RoundResult> results = await new ComparisonRun(settings, launcher, Console.Error).RunAsync();
    return ComparisonTable.Write(Console.Out, results) ? 1 : 0;
}
finally
{
    Directory.Delete(folder, recursive: true);
}
