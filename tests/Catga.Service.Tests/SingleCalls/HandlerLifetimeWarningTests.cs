using Catga.Service.Tests.Shop;
using Microsoft.Extensions.Hosting;

namespace Catga.Service.Tests.SingleCalls;

public sealed class HandlerLifetimeWarningTests(TestDatabaseFixture databases)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_hosted_handler_is_reported_unless_it_has_one_instance(bool isShared)
    {
        await using TestService service = await new TestService
        {
            Register = services => _ = isShared
                ? services.AddNotificationHandler<Pinged, Listener>().AddSingleton<Listener>()
                    .AddHostedService(provider => provider.GetRequiredService<Listener>())
                : services.AddNotificationHandler<Pinged, Listener>().AddHostedService<Listener>(),
        }.StartAsync();
        Pinged pinged = new([]);

        await service.Services.GetRequiredService<IPublisher>().PublishAsync(pinged);

        Assert.Equal(isShared, ((Listener)Assert.Single(pinged.Seen)).HasStarted);
        Assert.Equal(!isShared, service.Warnings.Contains("CATGA7801: HandlerLifetimeWarningTests.Listener is", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ServiceLifetime.Scoped, 1)]
    [InlineData(ServiceLifetime.Transient, 2)]
    public async Task A_handler_that_keeps_a_transient_context_in_a_circuit_is_reported(ServiceLifetime lifetime, int contexts)
    {
        await using TestService service = await new TestService
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create(), ServiceLifetime.Transient)
                .AddNotificationHandler<Pinged, Reader>(lifetime: lifetime).AddRazorComponents().AddInteractiveServerComponents(),
        }.StartAsync();
        await using AsyncServiceScope circuit = service.Services.CreateAsyncScope();
        Pinged pinged = new([]);

        await circuit.ServiceProvider.GetRequiredService<IPublisher>().PublishAsync(pinged);
        await circuit.ServiceProvider.GetRequiredService<IPublisher>().PublishAsync(pinged);

        Assert.Equal(contexts, pinged.Seen.Count);
        Assert.Equal(contexts == 1, service.Warnings.Contains("CATGA7802", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_service_with_a_database_that_shares_the_root_scope_is_refused()
    {
        await using TestService service = new()
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddShop()
                .ResolveHandlersInCallerScope().WithDatabase<ShopContext>(),
        };

        Assert.Contains("CATGA7803: The application calls WithDatabase", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    private sealed record Pinged(HashSet<object> Seen) : INotification;

    [NotRegistered]
    private sealed class Listener : IHostedService, INotificationHandler<Pinged>
    {
        internal bool HasStarted { get; private set; }

        public async Task StartAsync(CancellationToken cancellationToken) => HasStarted = true;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async ValueTask HandleAsync(Pinged notification, CancellationToken cancellationToken) => notification.Seen.Add(this);
    }

    [NotRegistered]
    private sealed class Reader(ShopContext context) : INotificationHandler<Pinged>
    {
        public async ValueTask HandleAsync(Pinged notification, CancellationToken cancellationToken) => notification.Seen.Add(context);
    }
}
