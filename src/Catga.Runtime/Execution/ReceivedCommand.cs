using Catga.Cluster;
using Catga.Inbox;
using Catga.Redelivery;

namespace Catga.Execution;

/// <summary>A command as its origin describes it: another node, a bus or a job.</summary>
/// <param name="target">The type of the command.</param>
/// <param name="context">The id, the time limit, the caller and the origin.</param>
/// <param name="content">The command as received. A duplicate with different content is rejected.</param>
internal sealed class ReceivedCommand(CommandTarget target, CommandContext context, ReadOnlyMemory<byte> content)
{
    internal CommandTarget Target => target;

    internal CommandContext Context => context;

    internal InboxKey Key { get; } =
        new InboxKey(target.RecordedName, context.CommandId) { Caller = context.Caller }
            .WithContent(target.Type, content);

    /// <summary>The leadership under which the command has to run; null if it needs none.</summary>
    internal LeadershipTerm? Leadership { get; init; }

    /// <summary>The ownership under which the command has to run; null if it needs none.</summary>
    internal KeyOwnershipSession? Owner { get; init; }

    /// <summary>The rules for repeats. A run sets its own.</summary>
    internal RedeliveryPolicy Policy { get; init; } = context.Envelope is null ? RedeliveryPolicy.Sender
        : target.IsEvent ? RedeliveryPolicy.Event
        : RedeliveryPolicy.Broker;

    /// <summary>Where an earlier reply can be; null if the reply need not be recorded.</summary>
    internal ReplyLookupRange? History { get; init; }

    /// <summary>Whether the executor enforces the timeout. Otherwise, the origin cancels the command.</summary>
    internal bool HasOwnLimit { get; init; } = true;

    /// <summary>Whether an earlier attempt may have run, here or on another node.</summary>
    internal bool MayHaveRun { get; init; }

    /// <inheritdoc cref="HandlerContext.Run"/>
    internal object? Run { get; init; }

    /// <inheritdoc cref="RunningCommand.EndRun"/>
    internal Func<object?, ValueTask<bool>>? EndRun { get; init; }
}
