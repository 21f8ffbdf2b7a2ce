using System.Data.Common;
using Catga;
using Catga.Cluster.DependencyInjection;
using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Hosting.Storage;
using Catga.Store;
using Catga.Store.Recovery;
using Microsoft.EntityFrameworkCore;
using OrderSystem.Hosting;
using OrderSystem.Statistics;

namespace OrderSystem.Storage;

/// <summary>
/// The command <c>copy-to-postgres</c>, which copies the orders and the statistics from a backup of the replicated
/// store. See docs/guides/store-to-database.md.
/// </summary>
internal static class CopyCommand
{
    private const string Name = "copy-to-postgres";
    private const int RowsPerSave = 500;

    /// <summary>Runs the command, and returns its exit code; null if the first argument is another one.</summary>
    public static async Task<int?> TryRunAsync(string[] arguments)
    {
        if (arguments is not [Name, ..])
            return null;
        if (arguments is not [_, "--backup", string backup])
            return await FailAsync($"Usage: {Name} --backup FILE", ExitCode.WrongCommandLine);
        CatgaResult<string?> setting = PostgresSetting.Read(WebApplication.CreateSlimBuilder().Configuration);
        if (!setting.TryGetValue(out string? postgres, out CatgaError? mistake) || postgres is null)
            return await FailAsync(mistake?.Message ?? $"Set {PostgresSetting.Name}.", ExitCode.WrongCommandLine);

        DirectoryInfo folder = Directory.CreateTempSubdirectory("order-backup-");
        try
        {
            if (!(await CopyAsync(backup, folder.FullName, postgres)).TryGetValue(out int orders, out mistake))
                return await FailAsync(mistake.Message, ExitCode.CommandFailed);
            Console.WriteLine($"Copied {orders} orders and their statistics to PostgreSQL.");
            return ExitCode.Stopped;
        }
        catch (Exception failure) when (failure is NodeStorageException or DbException)
        {
            return await FailAsync($"The copy failed. {failure.Message}", ExitCode.CommandFailed);
        }
        catch (Exception failure) when (failure.InnerException is DbException cause)
        {
            return await FailAsync($"The copy failed. {cause.Message}", ExitCode.CommandFailed);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<CatgaResult<int>> CopyAsync(string backup, string folder, string postgres)
    {
        // This node has no routes, handlers, relay or jobs, so nothing changes the restored data.
        RecoveryPlan plan = new() { StatePath = folder, LocalEndpoint = new Uri("http://localhost"), Members = [] };
        StoreRecovery.Restore(backup, plan);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.WithCluster(cluster => cluster.PersistentStatePath = folder).AddReplicatedStore();
        await using WebApplication node = builder.Build();
        await node.StartAsync();
        try
        {
            IReplicatedStore store = node.Services.GetRequiredService<IReplicatedStore>();
            IOutboxStatistics outbox = node.Services.GetRequiredService<IOutboxStatistics>();
            if (!(await store.ReadAsync()).TryGetValue(out IStoreReader? entries, out CatgaError? error)
                || !(await outbox.ReadAsync()).TryGetValue(out OutboxStatistics messages, out error))
            {
                return error;
            }

            return messages is { Pending: 0, Dead: 0 }
                ? await WriteAsync(entries, postgres)
                : CatgaError.Conflict(
                    $"The backup's outbox has {messages.Pending} pending and {messages.Dead} dead-lettered messages, "
                    + "which would be lost. Deliver or delete them, and make a new backup.");
        }
        finally
        {
            await node.StopAsync();
        }
    }

    private static async Task<CatgaResult<int>> WriteAsync(IStoreReader store, string postgres)
    {
        await using ShopContext context = new(new DbContextOptionsBuilder<ShopContext>().UseNpgsql(postgres).Options);
        await context.Database.EnsureCreatedAsync();
        if (await context.Orders.AnyAsync() || await context.Lanes.AnyAsync())
            return CatgaError.Conflict("The database already contains orders or statistics. Use an empty database.");

        await context.Database.BeginTransactionAsync();
        foreach (OrderRow[] rows in store.AllOrders().Select(OrderRow.Of).Chunk(RowsPerSave))
        {
            context.Orders.AddRange(rows);
            await context.SaveChangesAsync();
            context.ChangeTracker.Clear();
        }

        foreach (StoreEntry<LaneFigures> lane in store.Scan<LaneFigures>(ReplicatedStorage.Lanes))
            context.Lanes.Add(LaneRow.Of(lane.Key[ReplicatedStorage.Lanes.Length..], lane.Value));
        await context.SaveChangesAsync();
        await context.Database.CommitTransactionAsync();
        return await context.Orders.CountAsync();
    }

    private static async Task<int> FailAsync(string message, int exitCode)
    {
        await Console.Error.WriteLineAsync(message);
        return exitCode;
    }
}
