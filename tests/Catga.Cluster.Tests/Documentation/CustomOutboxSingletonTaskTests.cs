using System.Collections.Concurrent;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Messaging;
using Catga.Outbox;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Documentation;

/// <summary>An application can replace the built-in relay with such a task.</summary>
public sealed class CustomOutboxSingletonTaskTests
{
    [Fact]
    public async Task A_task_of_the_application_publishes_messages_that_are_stored_after_it_has_started()
    {
        Bus bus = new();
        await using NodeWithFakeRaft node = new(services => services
            .AddSingleton<IMessageBus>(bus)
            .AddInMemoryOutbox()
            .AddOutboxProcessor<OrderOutboxProcessor>());
        IOutboxStore outbox = node.Services.GetRequiredService<IOutboxStore>();
        using OrderOutboxProcessor task = ActivatorUtilities.CreateInstance<OrderOutboxProcessor>(node.Services);
        await task.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);

        await outbox.AppendAsync([Message("first")], TestContext.Current.CancellationToken);
        await Poll.UntilAsync("the first message", () => bus.Published.Contains("first"));
        await outbox.AppendAsync([Message("second")], TestContext.Current.CancellationToken);

        await Poll.UntilAsync("the second message", () => bus.Published.Contains("second"));
        await task.StopAsync(CancellationToken.None);
    }

    private static EnqueuedMessage Message(string name) =>
        new(new MessageEnvelope { Id = Guid.CreateVersion7(), Name = name, Payload = "{}"u8.ToArray() }, TimeSpan.Zero);

    private sealed class OrderOutboxProcessor(
        IClusterCoordinator coordinator, IOutboxStore outbox, IMessageBus bus, ILogger<OrderOutboxProcessor> logger)
        : SingletonTaskRunner(coordinator, logger, checkInterval: TimeSpan.FromSeconds(1))
    {
        protected override string TaskName => "order outbox";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
            do
            {
                foreach (OutboxMessage message in await outbox.GetPendingAsync(100, cancellationToken))
                {
                    await bus.PublishAsync(message, cancellationToken);
                    await outbox.MarkProcessedAsync(message.Id, cancellationToken);
                }
            }
            while (await timer.WaitForNextTickAsync(cancellationToken));
        }
    }

    private sealed class Bus : IMessageBus
    {
        internal ConcurrentQueue<string> Published { get; } = new();

        public ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
        {
            Published.Enqueue(envelope.Name);
            return default;
        }
    }
}
