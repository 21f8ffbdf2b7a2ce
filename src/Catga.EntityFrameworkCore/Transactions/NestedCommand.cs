using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A command that a handler has sent. Unless it is completed, its disposal undoes it alone.</summary>
/// <param name="transaction">The transaction of the handler.</param>
/// <param name="request">The type of the command.</param>
internal sealed class NestedCommand(HandlerTransaction transaction, Type request) : IAsyncDisposable
{
    private readonly CallerState _sender = transaction.CreateSenderState(request);
    private readonly Type _outerRequest = transaction.Request;
    private readonly int _messages = transaction.Messages.Count;
    private readonly int _replies = transaction.Replies.Count;
    private readonly int _actions = transaction.Actions.Count;
    private readonly Exception? _eventFailure = transaction.EventFailure;
    private Savepoint? _savepoint;

    /// <summary>What the command has thrown.</summary>
    internal Exception? Failure { get; set; }

    internal async Task BeginAsync(CancellationToken cancellationToken)
    {
        await transaction.RequireAsync(cancellationToken).ConfigureAwait(false);
        foreach (DbContext context in transaction.Others.Members)
            _sender.Keep(context);
        transaction.Others.Joined += _sender.Keep;
        transaction.Request = request;

        Savepoint savepoint = new(transaction.Context);
        await transaction.PrepareSavepointAsync(cancellationToken).ConfigureAwait(false);
        await savepoint.CreateAsync(cancellationToken).ConfigureAwait(false);
        _savepoint = savepoint;
    }

    internal async Task CompleteAsync(CancellationToken cancellationToken)
    {
        await transaction.RequireAsync(cancellationToken).ConfigureAwait(false);
        await _savepoint!.ReleaseAsync().ConfigureAwait(false);
        _savepoint = null;
    }

    public async ValueTask DisposeAsync()
    {
        _sender.Dispose();
        transaction.Others.Joined -= _sender.Keep;
        transaction.Request = _outerRequest;
        if (_savepoint is null)
            return;

        try
        {
            transaction.Messages.DiscardAfter(_messages);
            transaction.Replies.DiscardAfter(_replies);
            transaction.Actions.RemoveRange(_actions, transaction.Actions.Count - _actions);
            transaction.EventFailure = _eventFailure;
            _sender.Restore(Failure);
            await _savepoint.RollBackAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The whole transaction is gone. The handler can catch the first error, but cannot go on after it.
            transaction.Broken ??= Failure ?? failure;
        }
    }
}
