using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Catga.Service.Tests.Events.Shop;

/// <summary>A replica of a service, on a real port and in the environment Production.</summary>
internal sealed class EventTestApplication : IAsyncDisposable
{
    private readonly LogLineRecorder _log = new();
    private WebApplication? _host;

    internal static CancellationToken TestToken => TestContext.Current.CancellationToken;

    /// <summary>The name of the queue, and by default of the exchange.</summary>
    internal string Name { get; init; } = $"shop-{Guid.NewGuid():N}";

    internal Uri Address { get; init; } = new($"http://localhost:{FreePorts.Choose(1)[0]}");

    internal string[] Settings { get; init; } = [];

    /// <summary>The code that handlers run in addition to writing their names to the journal.</summary>
    internal Func<Call, Task> Script { get; init; } = static _ => Task.CompletedTask;

    internal Action<WebApplication>? Map { get; init; }

    internal ConcurrentQueue<string> CallLog { get; init; } = [];

    internal IServiceProvider Services => _host!.Services;

    internal string Log => string.Join('\n', _log.Lines);

    internal async Task<EventTestApplication> StartAsync(Action<IServiceCollection> register, bool waitsForBroker = true)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
        [
            "--environment=Production", $"--urls={Address}", "--Catga:Outbox:FirstRetryDelay=00:00:00.010",
            .. Settings.Select(each => $"--{each}"),
        ]);
        builder.Logging.ClearProviders().AddProvider(_log)
            .AddFilter("Microsoft", LogLevel.Warning).AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None);
        register(builder.Services.AddSingleton(this));
        _host = builder.Build();
        await using (AsyncServiceScope scope = Services.CreateAsyncScope())
            await (scope.ServiceProvider.GetService<ShopContext>()?.Database.EnsureCreatedAsync(TestToken) ?? Task.CompletedTask);

        Map?.Invoke(_host);
        await _host.StartAsync(TestToken);
        if (waitsForBroker && Services.GetService<IFailedDeliveries>() is not null)
        {
            await UntilAsync("the connection to the broker", async () =>
                (await Get<HealthCheckService>().CheckHealthAsync(each => each.Name == "rabbitmq", TestToken)).Status
                    == HealthStatus.Healthy);
        }

        return this;
    }

    internal T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();

    internal async Task<T> InScopeAsync<T>(Func<IServiceProvider, Task<T>> work)
    {
        await using AsyncServiceScope scope = Services.CreateAsyncScope();
        return await work(scope.ServiceProvider);
    }

    /// <summary>Stores an event in the outbox.</summary>
    internal async Task EnqueueAsync(INotification message) =>
        (await Get<IOutboxStore>().AppendAsync([new(Get<MessageWriter>().Write(message))], TestToken)).GetValueOrThrow();

    /// <summary>Publishes an event directly to the bus.</summary>
    internal Task PublishAsync(INotification message, string? key = null) =>
        Get<IMessageBus>().PublishAsync(Get<MessageWriter>().Write(message, key), TestToken).AsTask();

    internal Task<string[]> ReadNotesAsync() => InScopeAsync(services => services.GetRequiredService<ShopContext>()
        .Set<Note>().Select(note => note.Text).OrderBy(text => text).ToArrayAsync(TestToken));

    internal Task WaitForCallLogAsync(int entries) =>
        UntilAsync($"{entries} entries in the journal", () => Task.FromResult(CallLog.Count >= entries));

    internal Task WaitForEmptyOutboxAsync() => UntilAsync("an empty outbox", async () =>
        (await Get<IOutboxOperations>().GetStatusAsync(TestToken)) is { Pending: 0 });

    /// <summary>Waits for a condition. On a timeout, the exception contains the journal and the log.</summary>
    internal Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Poll.UntilAsync(what, condition, describe: () => string.Join('\n', [.. CallLog.Take(20), .. _log.Lines.TakeLast(10)]));

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _host, value: null) is not { } host)
            return;

        if (host.Lifetime.ApplicationStarted.IsCancellationRequested)
            await host.StopAsync(CancellationToken.None);

        await host.DisposeAsync();
        _log.Dispose();
    }
}
