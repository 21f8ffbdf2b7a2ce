using System.Globalization;
using System.Text.Json.Serialization;
using Catga.Cluster;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>Stores the newest fencing token of each key of a keyed task in a hidden entry.</summary>
/// <remarks>Each transaction of the task reads the entry, so it conflicts if a new holder writes first.</remarks>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class StoreKeyFences(IMediator mediator, StoreTransactionRunner transactions)
    : IKeyFences, IRequestHandler<ChangeKeyFence>, IRequestHandler<ChangeKeyFences, bool[]>
{
    /// <summary>Returns the fence, or a sender's fence, whose token is not the stored one; else null.</summary>
    public static KeyFence? FindLost(StoreTransaction transaction, KeyFence fence) =>
        fence.WithSenders().FirstOrDefault(each => Read(transaction, each) != each.Token);

    public async Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken)
    {
        ChangeKeyFence change = new(fence, IsRemoved: false);
        CatgaError? error = (await mediator.SendAsync(change, cancellationToken).ConfigureAwait(false)).Error;
        return error?.Code != ClusterErrorCodes.UnknownMessage ? error : error with
        {
            Message = "The leader has no replicated store, so it cannot reject writes from the previous owner of a "
                + "key. Register the store on every node that can lead.",
        };
    }

    public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken) =>
        mediator.SendAsync(new ChangeKeyFence(fence, IsRemoved: true), cancellationToken).AsTask();

    public Task<bool[]> TryRaiseAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) =>
        SendAsync(new([.. fences], IsRemoved: false), cancellationToken);

    public Task<bool[]> TryRemoveAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) =>
        SendAsync(new([.. fences], IsRemoved: true), cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(ChangeKeyFence request, CancellationToken cancellationToken) =>
        transactions.RunAsync<Unit>((transaction, _) => new(Change(transaction, request)), cancellationToken);

    public ValueTask<CatgaResult<bool[]>> HandleAsync(ChangeKeyFences request, CancellationToken cancellationToken) =>
        transactions.RunAsync<bool[]>((transaction, _) => new(ChangeAll(transaction, request)), cancellationToken);

    private Task<bool[]> SendAsync(ChangeKeyFences request, CancellationToken cancellationToken) =>
        mediator.SendAsync(request, cancellationToken).GetValueOrThrowAsync();

    // A newer token refuses a removal, but it also means that the older token is gone.
    private static CatgaResult<bool[]> ChangeAll(StoreTransaction transaction, ChangeKeyFences request) =>
        Array.ConvertAll(
            request.Fences, fence => Change(transaction, new(fence, request.IsRemoved)).IsSuccess || request.IsRemoved);

    private static CatgaResult<Unit> Change(StoreTransaction transaction, ChangeKeyFence request)
    {
        KeyFence fence = request.Fence;
        transaction.UsesReserve = true; // The task may be the one that empties the store.
        transaction.SkipsTurns = true; // A new owner must not wait for the transactions of the previous one.
        long? newest = Read(transaction, fence);
        if (newest == KeyFence.PausedToken && newest > fence.Token)
            return KeyFence.PausedError;
        if (newest > fence.Token)
            return new CatgaError(CatgaErrorCodes.Fenced,
                $"The store has a newer fencing token, {newest}, for the key.");
        if (request.IsRemoved)
            transaction.Delete(EntryOf(fence));
        else if (newest != fence.Token)
            transaction.Put(EntryOf(fence), fence.Token.ToString(CultureInfo.InvariantCulture));
        return CatgaResult.Success();
    }

    private static long? Read(StoreTransaction transaction, KeyFence fence) =>
        transaction.TryGet<string>(EntryOf(fence), out string? text)
            ? long.Parse(text, CultureInfo.InvariantCulture)
            : null;

    private static string EntryOf(KeyFence fence) => $"{StoreKeys.ReservedPrefix}task/{fence.CreateId()}";
}

/// <summary>
/// Asks the leader to store the fencing token of a key's new holder, or to remove that of its last one.
/// </summary>
[MessageName("catga.keys.fence.v1")]
internal sealed record ChangeKeyFence(KeyFence Fence, bool IsRemoved) : ICommand, Cluster.Forwarding.IIdempotentRequest;

/// <summary>Asks the leader to change many fences in one transaction. The result says which ones are done.</summary>
[MessageName("catga.keys.fences.v1")]
internal sealed record ChangeKeyFences(KeyFence[] Fences, bool IsRemoved)
    : ICommand<bool[]>, Cluster.Forwarding.IIdempotentRequest;

[JsonSerializable(typeof(ChangeKeyFence))]
[JsonSerializable(typeof(ChangeKeyFences))]
[JsonSerializable(typeof(bool[]))]
internal sealed partial class KeyFenceJson : JsonSerializerContext;
