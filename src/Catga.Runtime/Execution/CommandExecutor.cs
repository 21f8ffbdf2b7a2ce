using System.Data.Common;
using Catga.Background;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Redelivery;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Execution;

/// <summary>Runs commands of any origin in this process, and determines their outcome.</summary>
internal sealed class CommandExecutor(
    CommandScope commands,
    CommandCallerResolver caller,
    IServiceScopeFactory scopes,
    TimeProvider clock,
    HungHandlers? hung = null)
{
    /// <summary>Runs a received command in its own scope and within its time limit.</summary>
    /// <param name="received">The command.</param>
    /// <param name="send">Sends the command with the services of the scope.</param>
    /// <param name="cancellationToken">Cancelled when the origin stops. Only then does the method throw.</param>
    internal async ValueTask<CommandOutcome<T>> ExecuteAsync<T>(
        ReceivedCommand received,
        Func<IServiceProvider, CancellationToken, ValueTask<CatgaResult<T>>> send,
        CancellationToken cancellationToken)
    {
        CommandContext context = received.Context;
        RunningCommand command = new(context, received.Target.Type, received.Leadership)
        {
            EndRun = received.EndRun,
            Owner = received.Owner,
        };

        // The command does not belong to the transaction of the code that has submitted it.
        commands.Context = HandlerContext.Empty with
        {
            Headers = context.Headers ?? commands.Headers,
            IsDelivery = context.Envelope is not null || received.Run is not null || context.IsDelivery,
            Run = received.Run,
            SendingRun = context.SendingRun,
            Fence = received.Owner is { IsFenced: true } owner ? owner.Fence.WithSender(context.Fence) : context.Fence,
            ServesOutbox = context is { Envelope: not null, Origin: CommandContext.OutboxOrigin },
        };
        using TimeLimit limit =
            new(received.HasOwnLimit ? context.Timeout : Timeout.InfiniteTimeSpan, clock, cancellationToken);
        using IDisposable? watch = received is { HasOwnLimit: true, Run: null, Context.Envelope: not null }
            ? hung?.Watch(received.Target.HandlerType, context.CommandId, whenHung: null, limit.Token)
            : null;
        if (received.Policy.RefusesLateSuccess && received.Run is null)
            command.CheckSuccess = () => CancellationRule.Check(received.Target.HandlerType, command.SenderLeft);
        try
        {
            AsyncServiceScope scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                IServiceProvider services = scope.ServiceProvider;
                if (context.Envelope is { } envelope)
                    services.GetRequiredService<ReceivedMessage>().Set(envelope, context.Attempt);

                if (!received.Target.IsInternal)
                    commands.Headers = ContextHeaders.Restore(services, commands.Headers, context.Envelope);
                command.Deduplication = FindDeduplication(received);

                return await RunAsync(command, send, services, limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (limit.HasPassed
            && failure is OperationCanceledException or DbException or { InnerException: DbException })
        {
            // SqlClient reports a canceled statement as a database error.
            return new(CommandOutcomeKind.TimedOut, limit.Error, command.HasCertainResult);
        }
        catch (Exception failure)
            when (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            return new(CommandOutcomeKind.Threw, Describe(failure, context), command.HasCertainResult, failure);
        }
    }

    private DeduplicationContext? FindDeduplication(ReceivedCommand received) => received.History is { } history
        ? new(caller.KeyOf(received), received.Policy, history, received.MayHaveRun, received.Context.IsFirst)
        {
            IsOfEvent = received.Target.IsEvent,
        }
        : null;

    /// <summary>
    /// Runs a command whose sender has a scope already, and gets the exceptions of the handler. The handler is canceled
    /// if this node stops leading or owning the key, and a hand-over waits for it. <paramref name="state"/> is the
    /// first argument of <paramref name="handler"/>.
    /// </summary>
    internal async ValueTask<CommandOutcome<T>> RunAsync<TState, T>(
        RunningCommand command,
        Func<TState, CancellationToken, ValueTask<CatgaResult<T>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        LeadershipTerm? leadership = command.Leadership;
        KeyOwnershipSession? owner = command.Owner;
        using IDisposable? stay = leadership is null ? owner?.TryEnter() : Admit(leadership);
        if ((leadership is not null || owner is not null) && stay is null)
            return new(CommandOutcomeKind.NothingDone, RunningCommand.LeaderChanged);

        CancellationToken lost = leadership?.Lost ?? owner?.Lost ?? CancellationToken.None;
        using CancellationTokenSource? either = cancellationToken.CanBeCanceled && lost.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lost)
            : null;
        command.SenderLeft = cancellationToken;
        command.Cancelled = either?.Token ?? (lost.CanBeCanceled ? lost : cancellationToken);

        // The value flows into the calls below, and is gone when this method returns.
        if (command.MessageType is not null)
            commands.Running = command;
        try
        {
            CatgaResult<T> result = await handler(state, command.Cancelled).ConfigureAwait(false);
            if (result.IsSuccess && !command.HasCertainResult)
                command.CheckSuccess?.Invoke();

            // Even a success is uncertain, because the next leader may not have the data that the handler read or
            // wrote. Only a transaction makes the result certain.
            bool isValid = command.HasCertainResult
                || (!command.IsWithdrawn && !IsFencedOut(command, result.Error)
                    && (leadership is null || await leadership.IsHeldAsync().ConfigureAwait(false)));
            CommandOutcomeKind outcome =
                result.Error?.Code == ClusterErrorCodes.OutcomeUnknown
                    ? CommandOutcomeKind.Unknown : CommandOutcomeKind.Answered;
            return isValid ? new(outcome, result, command.HasCertainResult) : RoleLost<T>(command);
        }
        catch (Exception failure) when (Cancellations.IsCancellation(failure)
            && lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return RoleLost<T>(command);
        }
        catch (CatgaException refusal) when (leadership is not null && LeaderWork.IsRefusal(refusal.Error))
        {
            return RoleLost<T>(command);
        }
        finally
        {
            command.End();
        }
    }

    // The bus that has delivered the message can be on another node, and learns of the exception only by this error.
    private static CatgaError Describe(Exception failure, CommandContext context)
    {
        if (context.Envelope is null)
            return new(CatgaErrorCodes.HandlerFailed, Failures.Describe(failure));
        if (failure is CatgaException { Error.Code: CatgaErrorCodes.Permanent } permanent)
            return permanent.Error;

        Dictionary<string, IReadOnlyList<string>> details = new(StringComparer.Ordinal)
        {
            [Failures.ExceptionType] = [$"{failure.GetType()}"],
            [FailureDetails.TraceKey] = [FailureDetails.TraceOf(failure)],
        };
        return new(CatgaErrorCodes.HandlerFailed, Failures.Describe(failure)) { Details = details };
    }

    // While leadership is handed over, no new command is admitted. But a command that a running handler sends belongs
    // to that handler, which has to finish.
    private IDisposable? Admit(LeadershipTerm leadership) =>
        leadership == commands.Leadership || leadership == commands.ActiveLeaderWork?.Term
            ? leadership.DelayHandOver()
            : leadership.Work.TryEnter();

    // Any other result of a former owner remains valid, because its in-memory state is discarded anyway.
    private static bool IsFencedOut(RunningCommand command, CatgaError? error) =>
        error is not null && command is { Owner.IsOver: true, Progress: CommandProgress.InTransaction }
        && error.Details?.ContainsKey(TerminalErrors.FormerHolder) == true;

    // No rollback undoes what a handler has done with its owner, such as sending to a device.
    private static CommandOutcome<T> RoleLost<T>(RunningCommand command) =>
        command is { Progress: CommandProgress.InTransaction, Owner: null }
            ? new(CommandOutcomeKind.NothingDone, RunningCommand.LeaderChanged) { WasRolledBack = true }
            : new(CommandOutcomeKind.Unknown, ClusterErrors.OutcomeUnknown(
                command.Context.CommandId,
                command.Owner is null
                    ? "This node lost leadership while the handler ran."
                    : "The owner lost its key while the handler ran."));
}
