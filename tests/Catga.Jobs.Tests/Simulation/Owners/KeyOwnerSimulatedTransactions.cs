using Catga.Cluster;
using Catga.Execution;
using Catga.Inbox;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>
/// Runs transactions as the EF Core store does. It records a reply and checks fences only if the product asks for that.
/// </summary>
internal sealed class KeyOwnerSimulatedTransactions(KeyOwnerScenario scenario, KeyOwnerSimulatedNode node, CommandScope commands)
    : ITransactionRunner, IRecordsReplies, IReadsStoredReplies
{
    private SimulationContext World => scenario.World;

    public async ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        RunningCommand command = commands.FindOwn(requestType, isNested: false)!;
        scenario.Ledger.Admit(command, node);
        command.Reach(CommandProgress.InTransaction);
        await node.ReachAsync(cancellationToken);
        if (FindReply<TResponse>(command) is { } earlier)
        {
            command.Reach(CommandProgress.Answered);
            return earlier;
        }

        CatgaResult<TResponse> result = await handler(state, cancellationToken);
        if (!result.IsSuccess)
            return result;

        // A commit in flight still arrives if the node is paused or killed.
        await World.PassAsync(World.UpTo(World.Chance(World.Slowness) ? 8 : 0.01));
        bool isCut = World.Chance(World.Failures);
        if (!isCut || World.Chance(0.5))
            result = Commit(command, result);
        await node.ReachAsync(CancellationToken.None);
        if (isCut)
        {
            command.Reach(CommandProgress.MayHaveChangedData);
            return ClusterErrors.OutcomeUnknown(command.Context.CommandId, "The store did not confirm the commit.");
        }

        if (result.IsSuccess)
            command.Reach(CommandProgress.Answered);
        return result;
    }

    public async Task<CatgaResult<TResponse>?> FindAsync<TResponse>(IServiceProvider scope, InboxKey key, CancellationToken cancellationToken)
    {
        await node.ReachAsync(cancellationToken);
        return (CatgaResult<TResponse>?)scenario.Replies.GetValueOrDefault(key);
    }

    // The database makes the second transaction wait for the first. Dropping its changes here has the same effect.
    private CatgaResult<TResponse> Commit<TResponse>(RunningCommand command, CatgaResult<TResponse> result)
    {
        if (FindReply<TResponse>(command) is { } earlier)
            return earlier;

        Send send = scenario.Ledger.FindSend(commands);
        if (commands.Context.Fence?.WithSenders().FirstOrDefault(fence => !scenario.Accepts(fence)) is { } closed)
        {
            scenario.Tally.Add(KeyOwnerCoverageCounter.RefusedCommits);
            World.Note($"    The fence of {closed.Key} refuses {send} on {node}");
            return closed.Refuse();
        }

        if (command.Deduplication is { } recording)
            scenario.Replies.Add(recording.Key, result);
        scenario.Ledger.TakeEffect(send, (KeyOwnerState)command.Owner!.State);
        return result;
    }

    private CatgaResult<TResponse>? FindReply<TResponse>(RunningCommand command)
    {
        if (command.Deduplication is null || !scenario.Replies.TryGetValue(command.Deduplication.Key, out object? reply))
            return null;

        scenario.Tally.Add(KeyOwnerCoverageCounter.RecordedReplies);
        return (CatgaResult<TResponse>)reply;
    }
}
