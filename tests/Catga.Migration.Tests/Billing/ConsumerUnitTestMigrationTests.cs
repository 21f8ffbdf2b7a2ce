using Catga.Testing;
using MassTransit;
using MassTransit.Testing;
using MassTransitBilling;
using MigratedBilling;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using BillingContext = MassTransitBilling.BillingContext;
using NewContext = MigratedBilling.BillingContext;

namespace Catga.Migration.Tests.Billing;

/// <summary>A test of one consumer without a broker, before and after the move.</summary>
public sealed class ConsumerUnitTestMigrationTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-billing-");

    private string Database => $"Data Source={_folder.FullName}/billing.db;Pooling=False";

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task An_order_gets_an_invoice_with_MassTransit()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddDbContext<BillingContext>(options => options.UseSqlite(Database))
            .AddMassTransitTestHarness(TextWriter.Null, bus => bus.AddConsumer<OrderPlacedConsumer>())
            .BuildServiceProvider(validateScopes: true);
        await using (AsyncServiceScope scope = services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<BillingContext>().Database.EnsureCreatedAsync();

        // By default, the harness stops waiting after about a second without activity, which a busy machine can exceed.
        ITestHarness harness = services.GetRequiredService<ITestHarness>();
        harness.TestInactivityTimeout = harness.TestTimeout;
        await harness.Start();

        await harness.Bus.Publish(new Shop.Contracts.OrderPlaced(Guid.NewGuid(), 20));

        Assert.True(await harness.Published.Any<Shop.Contracts.InvoiceCreated>());
    }

    [Fact]
    public async Task An_order_gets_an_invoice_with_Catga()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new()).AddBilling(Database);
        builder.Services.AddRecordingMessageBus();
        using IHost host = builder.Build();
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<NewContext>().Database.EnsureCreatedAsync();

        await host.StartAsync();
        RecordingMessageBus messages = host.Services.GetRequiredService<RecordingMessageBus>();

        await messages.DeliverAsync(new MigratedBilling.OrderPlaced(Guid.NewGuid(), 20));
        await messages.WaitUntilIdleAsync();

        Assert.Single(messages.Read<MigratedBilling.InvoiceCreated>());
        await host.StopAsync();
    }
}
