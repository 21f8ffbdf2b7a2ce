using System.Runtime.CompilerServices;
using Catga.Execution;

namespace Catga.Cluster;

/// <summary>Provides the command that the current handler is running for. A handler can inject it.</summary>
/// <remarks>The value flows with the asynchronous call, so one instance serves the whole container.</remarks>
public sealed class CommandScope
{
    private const int MaxDepth = 1_000;

    private readonly AsyncLocal<HandlerContext?> _context = new();

    /// <summary>The command's ID, deadline and caller; null unless a leader, bus or job command is running.</summary>
    public CommandContext? Current => Context.Command?.Context;

    /// <summary>
    /// The headers that propagate to the commands and messages that the current code sends, including the IDs in
    /// <see cref="Messaging.MessageHeaders"/>. Names are case-insensitive.
    /// </summary>
    public IReadOnlyDictionary<string, string> Headers
    {
        get
        {
            HandlerContext context = Context;
            IReadOnlyDictionary<string, string> headers = context.Headers ?? Messaging.MessageHeaders.None;
            return context.RequestTenant?.AddTo(headers) ?? headers;
        }

        internal set
        {
            if (!ReferenceEquals(value, Context.Headers ?? Messaging.MessageHeaders.None))
                Context = Context with { Headers = value };
        }
    }

    /// <summary>The ambient handler context. A new value applies until the caller's async method returns.</summary>
    internal HandlerContext Context
    {
        get => _context.Value ?? HandlerContext.Empty;
        set => _context.Value = value;
    }

    /// <summary>The command that is being handled; null if there is none, or if it has ended.</summary>
    internal RunningCommand? Running
    {
        get => Context.Command is { HasEnded: false } running ? running : null;
        set => Context = Context with { Command = value };
    }

    /// <summary>The newer of the command's and the enclosing task's terms; null if neither has one.</summary>
    internal LeadershipTerm? Leadership =>
        Context.Command?.Leadership is { } admitted && !(Context.Leadership?.Term > admitted.Term)
            ? admitted
            : Context.Leadership;

    /// <summary>The handler, task or delegate that runs because this node leads; null if there is none.</summary>
    internal LeaderWork? LeaderWork => Running is { Leadership: { } admitted, MessageType: { } request }
        ? new(admitted, $"the handler of {request.Name}")
        : Context.LeaderWork;

    /// <summary>The work whose commands must run in its own term; null if they can go to any leader.</summary>
    /// <remarks>What follows a commit is valid in any term.</remarks>
    internal LeaderWork? ActiveLeaderWork =>
        Running is not { Leadership: not null, HasCertainResult: true } && LeaderWork is { HasEnded: false } work
            ? work
            : null;

    /// <inheritdoc cref="HandlerContext.ServesOutbox"/>
    internal bool ServesOutbox
    {
        get => Context.ServesOutbox;
        set => Context = Context with { ServesOutbox = value };
    }

    /// <summary>Counts a nested command until the caller's async method returns.</summary>
    /// <returns>An awaitable that continues on a new stack if this one is nearly full.</returns>
    internal ConfiguredTaskAwaitable Nest(Type requestType)
    {
        Context = Context.Depth < MaxDepth
            ? Context with { Depth = Context.Depth + 1 }
            : throw new InvalidOperationException(
                $"{requestType.Name} is nested in {MaxDepth} other commands, which is the limit of a transaction. If a "
                + "handler sends its own command again, use a loop instead.");
        return Task.CompletedTask.ConfigureAwait(RuntimeHelpers.TryEnsureSufficientExecutionStack()
            ? ConfigureAwaitOptions.None
            : ConfigureAwaitOptions.ForceYielding);
    }

    /// <summary>Returns the current command if the transaction for this message type belongs to it.</summary>
    /// <param name="requestType">The type of the message that the transaction handles.</param>
    /// <param name="isNested">
    /// Whether the transaction is nested. A request that a handler sends is not the command itself.
    /// </param>
    internal RunningCommand? FindOwn(Type requestType, bool isNested) =>
        !isNested && Running is { } running && running.MessageType == requestType ? running : null;
}
