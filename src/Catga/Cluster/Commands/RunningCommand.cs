namespace Catga.Cluster.Commands;

/// <summary>A command that this process handles. Everything that its handler calls belongs to it.</summary>
internal sealed class RunningCommand
{
    private int _progress;
    private volatile bool _hasEnded;

    /// <summary>The id, the deadline and the caller.</summary>
    public required CommandContext Context { get; init; }

    /// <summary>The type of the message. Only a transaction of this type records the answer.</summary>
    public required Type MessageType { get; init; }

    /// <summary>The leadership under which the command was admitted; null when every node can handle it.</summary>
    public LeadershipTerm? Leadership { get; init; }

    /// <summary>What the transaction has to record; null when nobody will ask for the answer again.</summary>
    public CommandRecording? Recording { get; init; }

    /// <summary>Gets this command as the current one while it runs; null for work that is no command.</summary>
    public CommandScope? Scope { get; init; }

    /// <summary>Disposed when the handler has ended. Handing leadership over waits for that.</summary>
    public IDisposable? Stay { get; init; }

    /// <summary>Cancelled when the sender no longer waits.</summary>
    public CancellationToken SenderLeft { get; private set; }

    /// <summary>Cancelled when the sender no longer waits, or when this node stops leading.</summary>
    public CancellationToken Cancelled { get; private set; }

    /// <summary>
    /// Whether the sender has its answer. What the handler has left running no longer belongs to the command.
    /// </summary>
    public bool HasEnded => _hasEnded;

    /// <summary>How far the command is. It never goes back.</summary>
    public CommandProgress Progress => (CommandProgress)Volatile.Read(ref _progress);

    /// <summary>Whether the answer is recorded, or certain for another reason.</summary>
    public bool HasCertainAnswer => Progress == CommandProgress.Answered;

    public void Reach(CommandProgress progress)
    {
        int known = Volatile.Read(ref _progress);
        while (known < (int)progress)
        {
            int before = Interlocked.CompareExchange(ref _progress, (int)progress, known);
            if (before == known)
                return;
            known = before;
        }
    }

    /// <summary>Runs the handler, and cancels it if this node stops leading.</summary>
    /// <param name="handler">Calls the handler.</param>
    /// <param name="state">The first argument of <paramref name="handler"/>.</param>
    /// <param name="cancellationToken">Cancelled when the sender no longer waits.</param>
    /// <returns>
    /// The result of the handler. If the node has lost its leadership, this is <see cref="ClusterErrors.NothingDone"/>
    /// when another attempt is safe, and <see cref="ClusterErrorCodes.OutcomeUnknown"/> when that is not certain.
    /// </returns>
    public async ValueTask<CatgaResult<T>> RunAsync<TState, T>(
        Func<TState, CancellationToken, ValueTask<CatgaResult<T>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        using IDisposable? stay = Stay;
        CancellationToken lost = Leadership?.Lost ?? CancellationToken.None;
        using CancellationTokenSource? either = cancellationToken.CanBeCanceled && lost.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lost)
            : null;
        (SenderLeft, Cancelled) =
            (cancellationToken, either?.Token ?? (lost.CanBeCanceled ? lost : cancellationToken));

        // The value flows into the calls below, and is gone when this method returns.
        if (Scope is not null)
            Scope.Running = this;
        try
        {
            CatgaResult<T> result = await handler(state, Cancelled).ConfigureAwait(false);

            // Not even a success is certain: the next leader may not have what the handler has read or written. Only a
            // transaction knows better.
            return HasCertainAnswer
                || ReferenceEquals(result.Error, ClusterErrors.NothingDone)
                || Leadership is null
                || await Leadership.IsHeldAsync().ConfigureAwait(false)
                    ? result
                    : LeadershipLost();
        }
        catch (OperationCanceledException)
            when (lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return LeadershipLost();
        }
        finally
        {
            _hasEnded = true;
        }
    }

    private CatgaError LeadershipLost() => Progress == CommandProgress.InTransaction
        ? ClusterErrors.NothingDone
        : ClusterErrors.OutcomeUnknown(Context.CommandId, "This node lost leadership while the handler ran.");
}

/// <summary>How far a command is. This decides what its sender learns if the node stops leading.</summary>
internal enum CommandProgress
{
    /// <summary>The command was admitted. Without a transaction, its handler can have changed anything.</summary>
    Admitted,

    /// <summary>A transaction holds the changes of the handler back, so the command can run again.</summary>
    InTransaction,

    /// <summary>Something was committed, or it is not known whether it was.</summary>
    MayHaveChangedData,

    /// <summary>The answer is certain, whoever leads.</summary>
    Answered,
}
