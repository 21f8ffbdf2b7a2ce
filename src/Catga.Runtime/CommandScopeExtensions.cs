using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Execution;

namespace Catga;

/// <summary>Reads and changes the ambient state of the command that is running.</summary>
internal static class CommandScopeExtensions
{
    private const int MaxDepth = 1_000;

    extension(CommandScope scope)
    {
        /// <inheritdoc cref="CommandScope.Ambient"/>
        internal HandlerContext Context
        {
            get => scope.Ambient switch
            {
                HandlerContext context => context,
                var other => ReferenceEquals(other, AmbientContext.None) ? HandlerContext.Empty : new(other),
            };
            set => scope.Ambient = value;
        }

        /// <summary>The command that is being handled; null if there is none, or if it has ended.</summary>
        internal RunningCommand? Running
        {
            get => scope.Context.Command is { HasEnded: false } running ? running : null;
            set => scope.Context = scope.Context with { Command = value };
        }

        /// <summary>The handler, task or delegate that runs because this node leads; null if there is none.</summary>
        internal LeaderWork? LeaderWork => scope.Running is { Leadership: { } admitted, MessageType: { } request }
            ? new(admitted, $"the handler of {request.Name}")
            : scope.Context.LeaderWork;

        /// <summary>The work whose commands must run in its own term; null if they can go to any leader.</summary>
        /// <remarks>What follows a commit is valid in any term.</remarks>
        internal LeaderWork? ActiveLeaderWork =>
            scope.Running is not { Leadership: not null, HasCertainResult: true }
            && scope.LeaderWork is { HasEnded: false } work
                ? work
                : null;

        /// <inheritdoc cref="HandlerContext.ServesOutbox"/>
        internal bool ServesOutbox
        {
            get => scope.Context.ServesOutbox;
            set => scope.Context = scope.Context with { ServesOutbox = value };
        }

        /// <summary>Counts a nested command until the caller's async method returns.</summary>
        /// <returns>An awaitable that continues on a new stack if this one is nearly full.</returns>
        internal ConfiguredTaskAwaitable Nest(Type requestType)
        {
            scope.Context = scope.Context.Depth < MaxDepth
                ? scope.Context with { Depth = scope.Context.Depth + 1 }
                : throw new InvalidOperationException(
                    $"{requestType.Name} is nested in {MaxDepth} other commands, which is the limit of a transaction. "
                    + "If a handler sends its own command again, use a loop instead.");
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
            !isNested && scope.Running is { } running && running.MessageType == requestType ? running : null;
    }

    /// <summary>Marks the calls that follow as application code that runs on the leader.</summary>
    internal static LeaderWork BeginWork(this LeadershipScope scope, LeadershipTerm leadershipTerm, string name)
    {
        LeaderWork work = new(leadershipTerm, name);
        scope.Commands.Context = scope.Commands.Context with { LeaderWork = work };
        return work;
    }
}
