using Catga.Cluster;
using Catga.Execution;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Memory;

/// <summary>Commits effects, messages, runs and replies atomically. It applies only the safeguards that a command requests.</summary>
internal sealed class SimulatedTransactions(SimulatedProcess replica, SimulatedDatabase database, CommandScope commands) : ITransactionRunner, IEffects
{
    public void Add(Effect effect) => ((MemoryTransaction)commands.Context.Transaction!).Effects.Add(effect);

    public async ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        RunningCommand? command = commands.FindOwn(requestType, isNested: false);
        command?.Reach(CommandProgress.InTransaction);
        MemoryTransaction transaction = new();
        commands.Context = commands.Context with { Transaction = transaction };
        (string, Guid)? reply = command?.FindRecording(endsRun: command.EndRun is not null) is { Key: var key }
            ? (key.MessageName, key.MessageId)
            : null;
        await replica.TravelAsync(cancellationToken);
        CatgaResult<TResponse> result = reply is not null && database.Replies.Contains(reply.Value)
            ? CatgaResult<TResponse>.Success(default!)
            : await handler(state, cancellationToken);
        if (!result.IsSuccess)
            return result;

        command?.CheckSuccess?.Invoke();
        if (command?.EndRun is { } endRun && !await endRun(result.Value))
            return command.Withdraw();

        try
        {
            if (!await replica.CallAsync(() => CommitAsync(transaction, reply), CancellationToken.None))
                return command?.Withdraw() ?? CatgaError.Conflict("Another transaction was faster.");
        }
        catch (IOException failure)
        {
            command?.Reach(CommandProgress.MayHaveChangedData);
            return ClusterErrors.OutcomeUnknown(Guid.Empty, failure.Message);
        }

        transaction.Confirmed?.Invoke();
        command?.Reach(CommandProgress.Answered);
        return result;
    }

    private async ValueTask<bool> CommitAsync(MemoryTransaction transaction, (string, Guid)? reply)
    {
        if (transaction.Changes is { } changes && !await database.SaveAsync(replica, changes))
            return false;

        if (reply is not null && !database.Replies.Add(reply.Value))
            return true;

        database.Effects.AddRange(transaction.Effects);
        transaction.Effects.ForEach(effect => replica.World.Note($"    {replica} commits {effect.Handler} {effect.Number}"));
        transaction.IsFirst = transaction.Messages is [var only] && database.StoredMessages.TrueForAll(other => other.Key != only.Envelope.Key);
        database.StoredMessages.AddRange(transaction.Messages.Select(message => message.Envelope));
        if (transaction.Messages.Count > 0)
            _ = (await database.Outbox.AppendAsync(transaction.Messages)).GetValueOrThrow();
        transaction.Committed?.Invoke();
        return true;
    }
}

internal sealed class MemoryTransaction
{
    internal List<Effect> Effects { get; } = [];

    internal List<EnqueuedMessage> Messages { get; } = [];

    /// <summary>The runs that the handler adds or ends. No handler of the simulation changes a run twice.</summary>
    internal JobChanges? Changes { get; private set; }

    internal Action? Committed { get; set; }

    /// <summary>Called when the process has received the response to the commit.</summary>
    internal Action? Confirmed { get; set; }

    /// <summary>Whether the commit has stored one message, and found no other one with its key.</summary>
    internal bool IsFirst { get; set; }

    internal void Add(JobChanges changes) => Changes = Changes is null
        ? changes
        : Changes with { Runs = [.. Changes.Runs, .. changes.Runs], RemovedRuns = [.. Changes.RemovedRuns, .. changes.RemovedRuns] };
}
