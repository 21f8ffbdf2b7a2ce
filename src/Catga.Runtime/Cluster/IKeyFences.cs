namespace Catga.Cluster;

/// <summary>Keeps the newest fencing token of each key in the store whose transactions check it.</summary>
internal interface IKeyFences
{
    /// <summary>Stores the token of a new holder. From then on, no commit of a former holder succeeds.</summary>
    /// <returns>Null when the token is stored; otherwise the reason.</returns>
    Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken);

    /// <summary>Removes the token of a key that no longer exists, unless there is a newer one.</summary>
    Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken);

    /// <summary>Reports each fence that rejects a commit of this process, if the store can lose a token.</summary>
    void ObserveRefusals(Action<KeyFence> observer)
    {
    }

    /// <summary>Stores many tokens, without waiting for the commit of a former holder.</summary>
    /// <remarks>After an exception, any of the tokens can be stored, even later.</remarks>
    /// <returns>Whether each token is stored. The others need <see cref="RaiseAsync"/>.</returns>
    Task<bool[]> TryRaiseAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) =>
        Task.FromResult(new bool[fences.Count]);

    /// <summary>Removes many tokens, without waiting for the commit of a former holder.</summary>
    /// <returns>Whether each token is gone. The others need <see cref="RemoveAsync"/>.</returns>
    Task<bool[]> TryRemoveAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) =>
        Task.FromResult(new bool[fences.Count]);
}
