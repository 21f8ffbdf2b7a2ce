using Catga.Messaging;
using Catga.Outbox;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Tests.Receiving;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.RabbitMQ.Tests.Broker;

/// <summary>A service that is connected to the broker.</summary>
internal sealed class TestService(IHost host, string name) : IAsyncDisposable
{
    /// <summary>The name of the exchange and of the queue.</summary>
    internal string Name => name;

    internal IServiceProvider Services => host.Services;

    internal static async Task<TestService> StartAsync(
        RabbitMqFixture broker,
        Action<RabbitMqOptions>? configure = null,
        Action<IServiceCollection>? more = null,
        string? name = null)
    {
        name ??= $"shop-{Guid.NewGuid():N}";
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = name });
        builder.Services.AddLogging(logging => logging
            .AddProvider(new TestOutputLoggerProvider(name))
            .AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning));
        builder.Services.AddCatga();
        more?.Invoke(builder.Services);
        builder.Services.TryAddSingleton<HandlerCallRecorder>();
        builder.Services.TryAddSingleton<Bank>();
        if (builder.Services.All(service => service.ServiceType != typeof(IOutboxStore)))
            builder.Services.AddInMemoryOutbox();
        builder.Services.AddRabbitMq(bus =>
        {
            bus.Broker = broker.Address;
            bus.Exchange = name;
            bus.RetryDelays = [TimeSpan.Zero];
            bus.StopTimeout = TimeSpan.Zero;
            configure?.Invoke(bus);
            if (bus.UsesMassTransit)
                SharedExchangeCollection.Require();
        });
        builder.Services.AddHealthChecks().AddRabbitMqHealthCheck();
        IHost host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return new(host, name);
    }

    internal T Get<T>()
        where T : notnull => host.Services.GetRequiredService<T>();

    internal Task PublishAsync(object message, string? key = null) =>
        Get<IMessageBus>().PublishAsync(
            Get<MessageWriter>().Write(message, key), TestContext.Current.CancellationToken).AsTask();

    /// <summary>Returns the result of the RabbitMQ health check.</summary>
    internal async Task<HealthReportEntry> CheckHealthAsync() =>
        (await Get<HealthCheckService>().CheckHealthAsync(TestContext.Current.CancellationToken)).Entries["rabbitmq"];

    /// <summary>Waits until the health check reports the given status and text.</summary>
    internal async Task WaitForHealthAsync(HealthStatus status, string text = "")
    {
        HealthReportEntry entry = default;
        await Poll.UntilAsync(
            $"the health is {status}: {text}",
            async () => (entry = await CheckHealthAsync()).Status == status
                && entry.Description?.Contains(text, StringComparison.Ordinal) == true,
            describe: () => $"It stays {entry.Status}: {entry.Description}",
            interval: TimeSpan.FromMilliseconds(20));
    }

    /// <summary>Waits until the service has connected again.</summary>
    internal Task WaitForSessionAfterAsync(BrokerSession former) =>
        Poll.UntilAsync("a new session", async () => await Get<BrokerConnection>().GetSessionAsync(Deadline.Token) != former);

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(CancellationToken.None);
        host.Dispose();
    }
}
