using System.Runtime.InteropServices;
using Catga.Outbox.Load;
using Catga.RabbitMQ.Load;
using Catga.RabbitMQ.Load.Reporting;
using Catga.TestKit.Brokers;

// "library <name> <database> <broker>" runs a load for each line that it reads, and writes the result as JSON.
// Otherwise, the program starts both servers, runs itself for each library, and writes the table.
if (args is ["library", string name, string database, string address, .. string[] rest])
{
    await new LibraryRun(name, database, new Uri(address), LoadSettings.Read(rest), Console.In, Console.Out).RunAsync();
    return 0;
}

// An interrupted run ends its servers too.
using CancellationTokenSource interruption = new();
void Interrupt(PosixSignalContext signal)
{
    signal.Cancel = true;
    interruption.Cancel();
}

using PosixSignalRegistration fromKeyboard = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using PosixSignalRegistration fromSystem = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
LoadSettings settings = LoadSettings.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-mq-load-").FullName;
try
{
    await using PostgresServer postgres = await PostgresServer.StartAsync(folder);
    await using RabbitMqServer broker = new(Directory.CreateDirectory(Path.Combine(folder, "rabbitmq")).FullName);
    broker.Start();
    await broker.WaitAsync().WaitAsync(interruption.Token);
    Rounds rounds = new(settings, postgres, broker.AddressOf(RabbitMqServer.User), args, Console.Error);
    LoadTable.Write(Console.Out, await rounds.RunAsync(interruption.Token));
    return 0;
}
catch (OperationCanceledException) when (interruption.IsCancellationRequested)
{
    return 1;
}
finally
{
    Directory.Delete(folder, recursive: true);
}
