using Catga;
using Catga.Store;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Microsoft.Extensions.DependencyInjection;
using OrderSystem.Orders;
using OrderSystem.Tests.Processes;
using OrderSystem.Tests.Shop;

namespace OrderSystem.Tests.Engines;

/// <summary>The refusals of <c>copy-to-postgres</c>. <see cref="StoreToDatabaseMigrationGuideTests"/> copies a shop.</summary>
[Trait("Suite", "Full")]
public sealed class CopyToPostgresCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-copy-").FullName;

    private string Backup => Path.Combine(_folder, "orders.backup");

    [Fact]
    public async Task A_backup_with_an_undelivered_event_is_refused()
    {
        await using OrderTestApplication shop = new(services => services.AddNotificationHandler<OrderPlaced, FailingHandler>());
        await shop.PlaceAsync();
        await using (FileStream file = File.Create(Backup))
            Assert.True((await shop.Services.GetRequiredService<IReplicatedStore>().BackUpAsync(file)).IsSuccess);

        ExternalCommandResult run = await CopyAsync();

        Assert.StartsWith("The backup's outbox has 1 pending and 0 dead-lettered", run.Errors, StringComparison.Ordinal);
        Assert.Equal(3, run.ExitCode);
    }

    [Fact]
    public async Task A_missing_backup_is_named()
    {
        ExternalCommandResult run = await CopyAsync();

        Assert.StartsWith("The copy failed.", run.Errors, StringComparison.Ordinal);
        Assert.Contains(Backup, run.Errors, StringComparison.Ordinal);
        Assert.Equal(3, run.ExitCode);
    }

    public void Dispose() => TemporaryFolder.Delete(_folder);

    private Task<ExternalCommandResult> CopyAsync() => OrderSystemProcess.RunAsync(
        new() { [ShopDatabase.Variable] = $"Host=127.0.0.1;Port={FreePorts.Choose(1)[0]}" },
        "copy-to-postgres", "--backup", Backup);

    private sealed class FailingHandler : INotificationHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken) =>
            throw new IOException("The bank does not respond.");
    }
}
