using Catga.Cluster;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.Outbox;

/// <summary>
/// The outbox of one scope. It keeps the messages of a handler until the handler has succeeded or failed.
/// </summary>
/// <remarks>
/// Code that controls a transaction, such as a unit of work or a DbContext, can take the messages with
/// <see cref="TakeMessages"/> and store them in its transaction. <see cref="OutboxBehavior{TRequest, TResponse}"/>
/// stores any remaining messages.
/// </remarks>
public sealed class OutboxBuffer : IOutbox, IOutboxSessions
{
    private readonly MessageWriter _writer;
    private readonly CommandScope _commands;
    private readonly IServiceProvider? _scope;
    private readonly RuntimeWarnings? _runtimeWarnings;

    /// <summary>Creates the outbox of a scope.</summary>
    /// <param name="writer">Creates the envelopes of the messages.</param>
    public OutboxBuffer(MessageWriter writer) => (_writer, _commands) = (writer, new());

    internal OutboxBuffer(Shared shared, IServiceProvider scope) =>
        (_writer, _commands, _runtimeWarnings, _scope) = (shared.Writer, shared.Commands, shared.Warnings, scope);

    // Every running handler has its own session, even if handlers run in parallel or one sends a request to another. No
    // handler can store or discard the messages of another.
    private OutboxSession? Session => ((OutboxSession?)_commands.Context.OutboxSession)?.Find(this);

    /// <inheritdoc/>
    public Guid Enqueue(INotification notification, string? key = null, TimeSpan delay = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        OutboxSession session = Session ?? throw new InvalidOperationException(_commands.Context.IsAfterCommit
            ? "An IAfterCommit action runs after the transaction, so it cannot use the outbox. Call Enqueue in the "
                + "handler instead. Its messages are published only after the commit."
            : "No outbox is available to store this message. Add [UsesOutbox] to the handler or its assembly, "
                + "and call Enqueue only while the handler runs. An endpoint must send a command to use the outbox.");
        MessageEnvelope envelope = _writer.Write(notification, key);

        // Add throws in this case, but nobody observes the exception of a task that outlives its handler.
        if (session.IsClosed)
        {
            _runtimeWarnings?.Warn(
                WarningCode.LateEnqueue,
                $"A task called Enqueue with {notification.GetType().Name} after its handler had returned, so the "
                + "message is lost. Await the task in the handler.");
        }
        else if (_scope is not null)
        {
            envelope = (envelope with { Headers = ContextHeaders.Collect(_commands.Headers, _scope) })
                .WithNotes(envelope.Notes);
        }

        if (key is not null && delay == TimeSpan.Zero && session is { IsClosed: false, Outer: { } sender })
            RequireOrder(sender, envelope.Name, key);
        session.Add(new EnqueuedMessage(envelope, delay) { HasNewId = true });
        (_commands.Context.Transaction as IEnqueueObserver)?.Enqueued(envelope);
        return envelope.Id;
    }

    /// <summary>
    /// Takes the messages that the running handler has enqueued so far. The caller must store them, or they are lost.
    /// </summary>
    /// <returns>The messages, in order; an empty list when no handler is running.</returns>
    public IReadOnlyList<EnqueuedMessage> TakeMessages() => Session?.TakeMessages() ?? [];

    IOutboxSession IOutboxSessions.Start(Type request, IIdentified? message) => StartSession(request, message);

    /// <summary>Starts a session for the current asynchronous flow and the flows that it starts.</summary>
    internal OutboxSession StartSession(Type? request = null, IIdentified? message = null)
    {
        OutboxSession session = new(this, (OutboxSession?)_commands.Context.OutboxSession, request, message)
        {
            Transaction = _commands.Context.Transaction,
        };
        _commands.Context = _commands.Context with { OutboxSession = session };
        return session;
    }

    internal static InvalidOperationException Overtakes(string message, string earlier) => new(WarningFilter.Format(
        WarningCode.NestedMessageOvertakes,
        $"{message} would be published before {earlier}, which was enqueued earlier with the same key, because the "
        + "nested command stores its messages before its sender does. Enqueue both in one handler, or each in its own "
        + "nested command."));

    // A transaction sorts its messages. Anywhere else, a nested command stores them before its sender does.
    private void RequireOrder(OutboxSession sender, string message, string key)
    {
        if (sender.FindPending(key, except: _commands.Context.Transaction as IEnqueueObserver) is { } earlier)
            throw Overtakes(message, earlier);
    }

    /// <summary>The services that the outboxes of all scopes use. Each scope then resolves only one.</summary>
    internal sealed record Shared(MessageWriter Writer, CommandScope Commands, RuntimeWarnings? Warnings = null);
}

/// <summary>A transaction that must know when each message was enqueued, because nested commands join it.</summary>
internal interface IEnqueueObserver
{
    void Enqueued(MessageEnvelope message);
}
