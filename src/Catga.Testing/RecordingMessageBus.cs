using System.Diagnostics;
using Catga.Delivery;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Testing.Messages;

namespace Catga.Testing;

/// <summary>
/// A message bus that records its messages and detects when all the work that they cause has finished.
/// </summary>
/// <remarks>
/// <c>AddRecordingMessageBus</c> registers the bus and delivers its messages to the notification handlers in this
/// process. A bus that you create yourself only records messages.
/// </remarks>
public sealed class RecordingMessageBus : IMessageBus
{
    private const int MaxNamed = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private readonly IServiceProvider? _services;
    private readonly MessageHistory _history;

    /// <summary>Creates a bus that has no receivers.</summary>
    public RecordingMessageBus()
        : this(services: null, new MessageHistory())
    {
    }

    internal RecordingMessageBus(IServiceProvider? services, MessageHistory history) =>
        (_services, _history) = (services, history);

    /// <summary>
    /// Runs for every message before it is recorded. Throw an exception to make publishing fail, as if the broker did
    /// not respond.
    /// </summary>
    /// <value>Default: calls the notification handlers, or does nothing if you created the bus yourself.</value>
    public Func<MessageEnvelope, CancellationToken, ValueTask> Publishing { get; set; } = static (_, _) => default;

    /// <summary>The messages that were published, in the order in which their successful attempts began.</summary>
    public IReadOnlyList<MessageEnvelope> Published => _history.Published;

    /// <summary>Reads the published messages of one type, in order.</summary>
    /// <typeparam name="TMessage">The type of the messages.</typeparam>
    /// <returns>The messages.</returns>
    /// <exception cref="InvalidOperationException">The bus was not resolved from dependency injection.</exception>
    public IReadOnlyList<TMessage> Read<TMessage>()
    {
        if (_services is null)
            throw new InvalidOperationException("Register the bus with AddRecordingMessageBus to read its messages.");
        MessageReader reader = _services.GetRequiredService<MessageReader>();
        string name = _services.GetRequiredService<IMessageRegistry>().GetName(typeof(TMessage));
        return [.. Published.Where(message => message.Name == name).Select(message => (TMessage)reader.Read(message))];
    }

    /// <summary>
    /// Delivers an event as if another service had sent it. Each handler has its own scope, transaction and outbox.
    /// </summary>
    /// <param name="message">The event. It is not recorded as published.</param>
    /// <param name="cancellationToken">Cancels the handlers.</param>
    /// <returns>A task that completes when all handlers have run, and fails if any handler fails.</returns>
    /// <exception cref="InvalidOperationException">The bus was not resolved from dependency injection.</exception>
    public ValueTask DeliverAsync(INotification message, CancellationToken cancellationToken = default) =>
        _services is null
            ? throw new InvalidOperationException("Register the bus with AddRecordingMessageBus to deliver messages.")
            : Publishing(_services.GetRequiredService<MessageWriter>().Write(message), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        int position = _history.Begin();
        Exception? thrown = null;
        try
        {
            await Publishing(envelope, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            thrown = failure;
            throw;
        }
        finally
        {
            _history.End(position, envelope, thrown);
        }
    }

    /// <summary>
    /// Waits until the outbox is empty and all handlers have finished, including handlers for messages that other
    /// handlers sent. Dead letters count as finished.
    /// </summary>
    /// <param name="timeout">How long to wait, in real time. Default: 30 seconds.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>A task that completes when no work remains.</returns>
    /// <exception cref="TimeoutException">
    /// Work is still pending. The exception lists the messages and the reason for their last failure.
    /// </exception>
    public async Task WaitUntilIdleAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer timer = new(Pause);
        while (await FindWorkAsync(cancellationToken).ConfigureAwait(false) is { } work)
        {
            if (Stopwatch.GetElapsedTime(start) > (timeout ?? DefaultTimeout))
                throw new TimeoutException($"The messages were not handled before the timeout: {work}");
            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Describes what is left to do; null if nothing is.</summary>
    private async ValueTask<string?> FindWorkAsync(CancellationToken cancellationToken)
    {
        // A message that waits for a retry is not listed as pending, but it is listed as failed. The two lists are
        // consistent only if no attempt begins or ends while the outbox is read.
        var before = _history.Status;
        if (await DescribeFailuresAsync(before.Failed, cancellationToken).ConfigureAwait(false) is { } failures)
            return failures;
        IReadOnlyList<OutboxMessage> pending = _services?.GetService<IOutboxStore>() is { } outbox
            ? await CustomRelayMonitor.InspectAsync(
                _services.GetService<CustomRelayMonitor>(), outbox, MaxNamed, cancellationToken).ConfigureAwait(false)
            : [];
        if (pending.Count > 0)
            return $"{string.Join(", ", pending.Select(message => message.Name))} is waiting in the outbox.";
        if (await FindRunAsync(cancellationToken).ConfigureAwait(false) is { } run)
            return $"{run.Message} is {run.State} in its queue. {run.Error}";

        return before.Publishing > 0 || _history.Status.Version != before.Version
            ? "A handler is still running."
            : null;
    }

    private async ValueTask<JobRun?> FindRunAsync(CancellationToken cancellationToken)
    {
        if (_services?.GetService<IJobScheduler>() is not { } jobs
            || !_services.GetRequiredService<EventTargetResolver>().All.Any(handler => handler.IsBackground))
        {
            return null;
        }

        return await FindAsync(JobRunState.Waiting).ConfigureAwait(false)
            ?? await FindAsync(JobRunState.Running).ConfigureAwait(false);

        // The name of every event's run contains '#'.
        async Task<JobRun?> FindAsync(JobRunState state) =>
            (await jobs.FindRunsAsync(new() { Text = "#", State = state, Max = 1_000 }, cancellationToken)
                .ConfigureAwait(false)).GetValueOrThrow().FirstOrDefault(run => run.IsDelivery);
    }

    private async ValueTask<string?> DescribeFailuresAsync(
        IReadOnlyList<FailedMessage> failed, CancellationToken cancellationToken)
    {
        if (failed.Count == 0)
            return null;
        IReadOnlyList<OutboxMessage> dead = _services?.GetService<IOutboxDeadLetters>() is { } letters
            ? await letters.GetDeadAsync(int.MaxValue, cancellationToken).ConfigureAwait(false)
            : [];
        string[] waiting =
        [
            .. failed.Where(each => !dead.Any(letter => letter.Id == each.Id))
                .Select(each => $"{each.Name} failed with {each.Failure.GetType().Name}: {each.Failure.Message}"),
        ];
        return waiting.Length > 0 ? string.Join(" ", waiting) : null;
    }
}
