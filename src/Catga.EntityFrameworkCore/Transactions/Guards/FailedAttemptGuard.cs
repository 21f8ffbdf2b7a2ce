using Catga.Startup;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The changes of a handler that did not succeed are never committed, whatever a behavior returns.</summary>
internal sealed class FailedAttemptGuard : TransactionGuard
{
    private Type? _kept;

    /// <summary>Records a request whose attempt has failed or still runs, and cannot be undone alone.</summary>
    internal void Record(Type request) => _kept ??= request;

    internal override Action? PrepareUndo() => _kept is null ? () => _kept = null : null;

    internal override void OnCommitting(CommitContent content)
    {
        if (_kept is null)
            return;

        throw new InvalidOperationException(WarningFilter.Format(
            WarningCode.FailedAttemptCommitted,
            $"The handler of {_kept.Name} did not succeed, but a behavior returned a success, and the failed attempt "
            + "cannot be undone alone. Nothing was saved. Await each call of next before you continue. On SQL Server, "
            + "turn off MultipleActiveResultSets."));
    }
}
