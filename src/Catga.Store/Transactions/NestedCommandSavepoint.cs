namespace Catga.Store.Transactions;

/// <summary>The part of a transaction that belongs to one nested command. The transaction's lock protects it.</summary>
/// <remarks>It undoes only its own changes, because the sender can write while the command is running.</remarks>
/// <param name="sender">The savepoint of the sender; null for the root, which stands for the transaction.</param>
internal sealed class NestedCommandSavepoint(NestedCommandSavepoint? sender)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Action> _undo = [];
    private Task _lastSent = Task.CompletedTask;

    /// <summary>Completes when the commands that the same sender has sent earlier have ended.</summary>
    internal Task Turn { get; private init; } = Task.CompletedTask;

    /// <summary>Work that a handler has left running belongs to the sender of that handler.</summary>
    private NestedCommandSavepoint Running => _ended.Task.IsCompleted ? sender!.Running : this;

    private bool IsRoot => sender is null;

    /// <summary>Creates the savepoint of a command that this one sends.</summary>
    internal NestedCommandSavepoint Send()
    {
        NestedCommandSavepoint running = Running;
        NestedCommandSavepoint sent = new(running) { Turn = running._lastSent };
        running._lastSent = sent.Turn.IsCompleted ? sent._ended.Task : Task.WhenAll(sent.Turn, sent._ended.Task);
        return sent;
    }

    internal void OnUndo(Action undo)
    {
        if (Running is { IsRoot: false } running)
            running._undo.Add(undo);
    }

    /// <summary>Undoes the command's changes, or passes them to its sender.</summary>
    internal void End(bool keepsChanges)
    {
        if (!_ended.TrySetResult())
            return;

        if (keepsChanges)
        {
            _undo.ForEach(OnUndo);
            return;
        }

        for (int index = _undo.Count - 1; index >= 0; index--)
            _undo[index]();
    }
}
