using System.Collections.Concurrent;
using Catga.Cluster;
using Catga.Jobs.Tests.Harness;
using Catga.Messaging;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Logging;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

/// <summary>The log scopes of runs and deliveries.</summary>
public sealed class LogScopeTests(DatabaseServersFixture servers)
{
    [Fact]
    public async Task The_log_lines_of_each_attempt_and_of_the_final_failure_name_the_run()
    {
        using ScopeRecorder log = new();
        await using TwoReplicaTestApplication site = await StartAsync(log);

        Guid id = await site.EnqueueAsync(new Mail("down"));
        await site.RunUntilIdleAsync();
        await Poll.UntilAsync(() => log.ScopesOf($"{id}").Length >= 4);

        Assert.Equal([Scope(1), Scope(2), Scope(3)], log.ScopesOf("Calling the partner"));
        Assert.Equal([Scope(1), Scope(2), Scope(3), Scope(3)], log.ScopesOf($"{id}"));

        string Scope(int attempt) => $"messaging.message.id={id} catga.request.name=WorkNode.Mail catga.queue.name=mails catga.attempt={attempt}";
    }

    [Fact]
    public async Task The_log_lines_of_an_outbox_event_name_the_message_and_not_the_run_that_caused_it()
    {
        using ScopeRecorder log = new();
        await using TwoReplicaTestApplication site = await StartAsync(log);

        await site.EnqueueAsync(new Book("order"));
        await Poll.UntilAsync(() => log.ScopesOf("scoped.ordered").Length > 0);

        string scope = log.ScopesOf("Calling the partner")[0];
        Assert.Matches(@"^messaging.message.id=\S{36} messaging.destination.name=scoped.ordered catga.delivery.origin=outbox catga.attempt=1$", scope);
        Assert.Equal(scope, log.ScopesOf("scoped.ordered")[0]);
    }

    [Fact]
    public async Task The_log_lines_of_a_received_message_name_the_message()
    {
        using ScopeRecorder log = new();
        await using TwoReplicaTestApplication site = await StartAsync(log);
        MessageEnvelope message = new() { Id = Guid.NewGuid(), Name = "scoped.ordered", Payload = "{}"u8.ToArray() };

        await Assert.ThrowsAsync<AggregateException>(async () => await site.Replicas[0].GetRequiredService<IMessageReceiver>()
            .ReceiveAsync(message, new() { Origin = "orders", FailedAttempts = 1 }, TwoReplicaTestApplication.TestToken));

        Assert.Equal(
            [$"messaging.message.id={message.Id} messaging.destination.name=scoped.ordered catga.delivery.origin=orders catga.attempt=2"],
            log.ScopesOf("Calling the partner"));
    }

    [Fact]
    public async Task A_logger_without_scopes_does_not_fail_a_run()
    {
        using ScopeRecorder log = new() { SupportsScopes = false };
        await using TwoReplicaTestApplication site = await StartAsync(log);
        site.Act = static _ => Task.CompletedTask;

        Guid id = await site.EnqueueAsync(new Mail("hello"));
        await site.RunUntilIdleAsync();

        Assert.True(await site.FindAsync(id) is { State: JobRunState.Succeeded, Starts: 1 });
    }

    [Fact]
    public async Task A_logger_that_casts_scope_values_to_strings_gets_the_lines_of_a_run_and_of_its_event()
    {
        using ScopeRecorder log = new() { Inspect = static values => _ = values.ConvertAll(value => (string?)value.Value) };
        await using TwoReplicaTestApplication site = await StartAsync(log);

        Guid id = await site.EnqueueAsync(new Book("order"));
        await Poll.UntilAsync(() => log.ScopesOf("Calling the partner").Length > 0);
        await site.EnqueueAsync(new Mail("down"));

        await Poll.UntilAsync(() => log.ScopesOf("Calling the partner").Any(scope => scope.Contains("WorkNode.Mail")));
        Assert.True(await site.FindAsync(id) is { State: JobRunState.Succeeded, Starts: 1 });
    }

    [Fact]
    public async Task A_delivery_inside_a_run_repeats_no_name()
    {
        using ScopeRecorder log = new();
        await using TwoReplicaTestApplication site = await StartAsync(log);
        MessageEnvelope message = new() { Id = Guid.NewGuid(), Name = "scoped.ordered", Payload = "{}"u8.ToArray() };
        site.Act = async call =>
        {
            if (call.Text == "hello")
                await call.Services.GetRequiredService<IMessageBus>().PublishAsync(message, TwoReplicaTestApplication.TestToken);
            Log(call.Services, $"Handled {call.Text}");
        };

        Guid id = await site.EnqueueAsync(new Mail("hello"));
        await site.RunUntilIdleAsync();

        Assert.Matches(
            $@"^catga.request.name=\S+ catga.queue.name=\S+ messaging.message.id={message.Id} "
            + "messaging.destination.name=scoped.ordered catga.delivery.origin=outbox catga.attempt=1$",
            Assert.Single(log.ScopesOf("Handled partner")));
        Assert.StartsWith($"messaging.message.id={id} ", Assert.Single(log.ScopesOf("Handled hello")));
    }

    [Fact]
    public async Task A_logger_that_throws_in_a_scope_strands_neither_a_run_nor_an_event()
    {
        using ScopeRecorder log = new() { Inspect = static values => Assert.DoesNotContain(values, value => value.Key == "catga.attempt") };
        await using TwoReplicaTestApplication site = await StartAsync(log, services => services.AddLogging(logging => logging
            .AddFilter<ScopeRecorder>(null, LogLevel.None).AddFilter<ScopeRecorder>("Catga", LogLevel.Debug)));
        int deliveries = 0;
        site.Act = call =>
        {
            if (call.Text == "order")
                call.Services.GetRequiredService<IOutbox>().Enqueue(new Ordered());
            else if (call.Text == "down" || Interlocked.Increment(ref deliveries) == 1)
                throw new IOException("No route.");
            return Task.CompletedTask;
        };

        Guid id = await site.EnqueueAsync(new Mail("down"));
        await site.EnqueueAsync(new Book("order"));
        await site.RunUntilIdleAsync();

        Assert.True(await site.FindAsync(id) is { State: JobRunState.Failed, Starts: 3 });
        IOutboxOperations outbox = site.Replicas[0].GetRequiredService<IOutboxOperations>();
        await site.AdvanceUntilAsync("an empty outbox", async () => (await outbox.GetStatusAsync(TwoReplicaTestApplication.TestToken)).Pending == 0);
        Assert.Equal(2, deliveries);
    }

    [Fact]
    public async Task A_setting_turns_the_scopes_off()
    {
        using ScopeRecorder log = new();
        await using TwoReplicaTestApplication site = await StartAsync(log, services => services.Configure<CatgaOptions>(options => options.CreatesLogScopes = false));

        await site.EnqueueAsync(new Book("order"));
        await Poll.UntilAsync(() => log.ScopesOf("scoped.ordered").Length > 0);

        Assert.All(log.ScopesOf(""), scope => Assert.DoesNotContain("catga.", scope));
    }

    private static void Log(IServiceProvider services, string text) =>
        services.GetRequiredService<ILogger<Work>>().Log(LogLevel.Warning, default, text, null, static (line, _) => line);

    private Task<TwoReplicaTestApplication> StartAsync(ScopeRecorder log, Action<IServiceCollection>? more = null) => new TwoReplicaTestApplication(servers, StoreKind.Sqlite)
    {
        More = services =>
        {
            services.AddSingleton<ILoggerProvider>(log).AddNotificationHandler<Ordered, PartnerHandler>().AddMessageReceiver();
            more?.Invoke(services);
        },
        Act = static call =>
        {
            if (call.Text == "order")
            {
                call.Services.GetRequiredService<IOutbox>().Enqueue(new Ordered());
                return Task.CompletedTask;
            }

            Log(call.Services, "Calling the partner");
            throw new IOException("No route.");
        },
    }.StartAsync(replicas: 1);

    [FromBus]
    [MessageName("scoped.ordered")]
    private sealed record Ordered : INotification;

    private sealed class PartnerHandler(Work work) : INotificationHandler<Ordered>
    {
        public async ValueTask HandleAsync(Ordered notification, CancellationToken cancellationToken) =>
            _ = await work.DoAsync("partner", hasEffect: false, cancellationToken);
    }

    private sealed class ScopeRecorder : ILoggerProvider, ILogger
    {
        private readonly LoggerExternalScopeProvider _scopes = new();
        private readonly ConcurrentQueue<(string Text, string Scope)> _lines = [];

        public bool SupportsScopes { get; init; } = true;

        /// <summary>Gets the values of all scopes before a line is recorded, and can throw.</summary>
        public Action<List<KeyValuePair<string, object?>>>? Inspect { get; init; }

        public string[] ScopesOf(string text) =>
            [.. _lines.Where(line => line.Text.Contains(text, StringComparison.Ordinal)).Select(line => line.Scope)];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable BeginScope<TState>(TState state)
            where TState : notnull => SupportsScopes ? _scopes.Push(state) : throw new NotSupportedException();

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            List<KeyValuePair<string, object?>> values = [];
            _scopes.ForEachScope(static (scope, all) => all.AddRange(scope as IEnumerable<KeyValuePair<string, object?>> ?? []), values);
            Inspect?.Invoke(values);
            _lines.Enqueue((formatter(state, exception), string.Join(' ', values.Select(value => $"{value.Key}={value.Value}"))));
        }

        public void Dispose() => _lines.Clear();
    }
}
