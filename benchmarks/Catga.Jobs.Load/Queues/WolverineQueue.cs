using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Postgresql;

namespace Catga.Jobs.Load.Queues;

/// <summary>
/// Wolverine with a durable local queue. The process that enqueues a command also runs it, from memory.
/// </summary>
internal sealed class WolverineQueue : IQueueLibrary
{
    private readonly IHost _host;
    private readonly string _connection;

    internal WolverineQueue(string connection, Tally tally, bool hasBehaviors)
    {
        HostApplicationBuilder builder = QueueHosts.Create(tally);
        builder.UseWolverine(options =>
        {
            options.ApplicationAssembly = typeof(WolverineQueue).Assembly;
            options.Discovery.DisableConventionalDiscovery().IncludeType(typeof(WolverineReceiptHandler));
            options.PersistMessagesWithPostgresql(connection);
            options.Services.AddDbContextWithWolverineIntegration<ReceiptContext>(
                context => context.UseNpgsql(connection));
            options.UseEntityFrameworkCoreTransactions();
            options.Policies.AutoApplyTransactions();
            options.Policies.UseDurableLocalQueues();
            if (hasBehaviors)
                options.Policies.ForMessagesOfType<WolverineReceipt>().AddMiddleware(typeof(WolverineChecks));
            options.Durability.Mode = DurabilityMode.Solo;
            options.LocalQueueFor<WolverineReceipt>().MaximumParallelMessages(QueueHosts.Workers);
        });
        (_host, _connection) = (builder.Build(), connection);
    }

    public async Task StartAsync()
    {
        await QueueHosts.CreateReceiptsAsync(_connection);
        await _host.StartAsync();
    }

    public Task EnqueueAsync(int number) => _host.MessageBus().SendAsync(new WolverineReceipt(number)).AsTask();

    public ValueTask DisposeAsync() => _host.EndAsync();
}

public sealed record WolverineReceipt(int Number);

public static class WolverineReceiptHandler
{
    public static void Handle(WolverineReceipt message, ReceiptContext context, Tally tally) =>
        tally.Handle(context, message.Number);
}

public static class WolverineChecks
{
    public static void Before(WolverineReceipt message) => CommandChecks.Validate(message.Number);

    public static void After(WolverineReceipt message, CommandChecks checks) => checks.LogHandled(message.Number);
}
