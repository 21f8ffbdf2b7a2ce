using System.Data.Common;
using Catga;
using Catga.Raft.Hosting.Storage;
using Catga.Service;
using Catga.Store;
using Microsoft.EntityFrameworkCore;
using OrderSystem.Statistics;
using OrderSystem.Storage;

namespace OrderSystem.Hosting;

/// <summary>
/// The command <c>copy-to-postgres</c>, which copies a backup of the replicated store. See
/// docs/guides/store-to-database.md.
/// </summary>
internal static class CopyCommand
{
    private const string Name = "copy-to-postgres";
    private const int RowsPerSave = 500;

    /// <summary>Runs the command, and returns its exit code; null if the first argument is another one.</summary>
    public static async Task<int?> TryRunAsync(string[] arguments, Action<IServiceCollection, NodeSettings> addServices)
    {
        if (arguments is not [Name, ..])
            return null;
        if (arguments is not [_, "--backup", string backup])
            return await FailAsync($"Usage: {Name} --backup PATH", ExitCode.WrongCommandLine);

        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        CatgaResult<NodeSettings> settings = NodeSettings.Read(["--engine", "database"], builder.Configuration);
        if (!settings.TryGetValue(out NodeSettings? node, out CatgaError? error) || node.Postgres is null)
            return await FailAsync(error?.Message ?? $"Set {PostgresSetting.Name}.", ExitCode.WrongCommandLine);
        if (!Path.Exists(backup))
            return await FailAsync($"The copy failed. The backup {backup} does not exist.", ExitCode.CommandFailed);

        builder.Logging.ClearProviders();
        addServices(builder.Services, node);
        await using WebApplication app = builder.Build();
        try
        {
            return await CopyAsync(app, backup);
        }
        catch (Exception failure) when (failure is NodeStorageException or DbException)
        {
            return await FailAsync($"The copy failed. {failure.Message}", ExitCode.CommandFailed);
        }
        catch (Exception failure) when (failure.InnerException is DbException cause)
        {
            return await FailAsync($"The copy failed. {cause.Message}", ExitCode.CommandFailed);
        }
    }

    private static async Task<int> CopyAsync(WebApplication app, string backup)
    {
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext context = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await context.Database.EnsureCreatedAsync();

        CatgaResult<StoreCopySummary> copy = await app.CopyReplicatedStoreAsync<ShopContext>(backup, CopyEntriesAsync);
        if (!copy.TryGetValue(out StoreCopySummary? copied, out CatgaError? error))
            return await FailAsync(error.Message, ExitCode.CommandFailed);

        Console.WriteLine(
            $"Copied to PostgreSQL. Orders: {await context.Orders.CountAsync()}, runs and timers: {copied.Runs}, "
            + $"jobs: {copied.Jobs}, replies: {copied.Replies}, messages: {copied.Messages}.");
        return ExitCode.Stopped;
    }

    private static async Task CopyEntriesAsync(
        IStoreReader store, ShopContext context, CancellationToken cancellationToken)
    {
        foreach (OrderRow[] rows in store.AllOrders().Select(OrderRow.Of).Chunk(RowsPerSave))
        {
            context.Orders.AddRange(rows);
            await context.SaveChangesAsync(cancellationToken);
            context.ChangeTracker.Clear();
        }

        foreach (StoreEntry<LaneFigures> lane in store.Scan<LaneFigures>(ReplicatedStorage.Lanes))
            context.Lanes.Add(LaneRow.Of(lane.Key[ReplicatedStorage.Lanes.Length..], lane.Value));
    }

    private static async Task<int> FailAsync(string message, int exitCode)
    {
        await Console.Error.WriteLineAsync(message);
        return exitCode;
    }
}
