using System.ComponentModel;
using Catga.Dispatch;
using Catga.Store.Transactions;

namespace Catga.Store;

/// <summary>Provides a handler with a snapshot of the store to read from.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public abstract class ReadBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    private readonly ReplicatedStore _store;
    private readonly ReadConsistency _consistency;

    private protected ReadBehavior(IReplicatedStore? store, ReadConsistency consistency)
    {
        _store = store as ReplicatedStore
            ?? throw new InvalidOperationException(
                "[LinearizableRead], [LeaseRead] and [LocalRead] need the IReplicatedStore that AddReplicatedStore() "
                + "registers. Add this call where you register the services.");
        _consistency = consistency;
    }

    /// <inheritdoc/>
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        CatgaResult<IStoreReader> state = await _store.ReadAsync(_consistency, cancellationToken).ConfigureAwait(false);
        if (!state.TryGetValue(out IStoreReader? reader, out CatgaError? error))
            return error;

        // As with a database, a nested query sees what the transaction of its sender has written.
        _store.Current.Reader = _store.Current.Enclosing?.AddChangesTo((StoreReader)reader) ?? reader;
        return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>The behavior that <see cref="LinearizableReadAttribute"/> adds to a chain.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="store">The store.</param>
[RequiresRegistration(typeof(IReplicatedStore), "AddReplicatedStore()", StopsDevelopment = true)]
public sealed class LinearizableReadBehavior<TRequest, TResponse>(IReplicatedStore store)
    : ReadBehavior<TRequest, TResponse>(store, ReadConsistency.Linearizable)
{
    /// <summary>The constructor that is used if no store is registered.</summary>
    /// <exception cref="InvalidOperationException">Always thrown. The message identifies the missing call.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LinearizableReadBehavior()
        : this(null!)
    {
    }
}

/// <summary>The behavior that <see cref="LeaseReadAttribute"/> adds to a chain.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="store">The store.</param>
[RequiresRegistration(typeof(IReplicatedStore), "AddReplicatedStore()", StopsDevelopment = true)]
public sealed class LeaseReadBehavior<TRequest, TResponse>(IReplicatedStore store)
    : ReadBehavior<TRequest, TResponse>(store, ReadConsistency.Lease)
{
    /// <summary>The constructor that is used if no store is registered.</summary>
    /// <exception cref="InvalidOperationException">Always thrown. The message identifies the missing call.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LeaseReadBehavior()
        : this(null!)
    {
    }
}

/// <summary>The behavior that <see cref="LocalReadAttribute"/> adds to a chain.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="store">The store.</param>
[RequiresRegistration(typeof(IReplicatedStore), "AddReplicatedStore()", StopsDevelopment = true)]
public sealed class LocalReadBehavior<TRequest, TResponse>(IReplicatedStore store)
    : ReadBehavior<TRequest, TResponse>(store, ReadConsistency.Local)
{
    /// <summary>The constructor that is used if no store is registered.</summary>
    /// <exception cref="InvalidOperationException">Always thrown. The message identifies the missing call.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LocalReadBehavior()
        : this(null!)
    {
    }
}
