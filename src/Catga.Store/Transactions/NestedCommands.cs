namespace Catga.Store.Transactions;

/// <summary>The commands that have joined a transaction. Those of one sender run one at a time.</summary>
/// <param name="sync">The lock of the transaction.</param>
internal sealed class NestedCommands(Lock sync)
{
    private readonly NestedCommandSavepoint _root = new(sender: null);
    private readonly AsyncLocal<NestedCommandSavepoint?> _current = new();
    private readonly List<NestedCommandSavepoint> _open = [];
    private bool _isClosed;

    /// <summary>Whether the caller's work belongs to a nested command.</summary>
    internal bool IsCurrent => _current.Value is not null;

    /// <summary>Runs a command, and undoes its changes if it fails.</summary>
    /// <returns>The result; null if the transaction has ended first, and so contains none of its changes.</returns>
    internal async ValueTask<CatgaResult<T>?> RunAsync<T>(
        Type request, Func<ValueTask<CatgaResult<T>>> handler, CancellationToken cancellationToken)
    {
        NestedCommandSavepoint savepoint;
        lock (sync)
            _open.Add(savepoint = (_current.Value ?? _root).Send());
        _current.Value = savepoint;

        CatgaResult<T>? result = null;
        bool isLate;
        try
        {
            await savepoint.Turn.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (!Volatile.Read(ref _isClosed))
                result = await handler().ConfigureAwait(false);
        }
        catch (StoreException exception)
        {
            result = exception.Error;
        }
        catch (InvalidOperationException) when (Volatile.Read(ref _isClosed))
        {
            // The handler has used the transaction after its end.
        }
        finally
        {
            lock (sync)
            {
                isLate = _isClosed;
                _open.Remove(savepoint);
                savepoint.End(keepsChanges: isLate || (result is { } known && known.FindError(request) is null));
            }
        }

        return isLate ? null : result;
    }

    /// <summary>Records how to undo a change, if a nested command makes it. The caller holds the lock.</summary>
    internal void OnUndo(Action undo) => _current.Value?.OnUndo(undo);

    /// <summary>Undoes the commands that their senders have not awaited. The caller holds the lock.</summary>
    internal void Close()
    {
        _isClosed = true;
        for (int index = _open.Count - 1; index >= 0; index--)
            _open[index].End(keepsChanges: false);
    }
}
