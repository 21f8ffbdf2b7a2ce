namespace Catga.Cluster;

/// <summary>A key that this node owns. Dispose it to release the key.</summary>
public sealed class KeyClaim : IAsyncDisposable
{
    private readonly KeyFence _fence;
    private readonly CommandScope? _commands;
    private readonly Func<Task> _release;
    private readonly Func<KeyClaimEndReason?> _endReason;

    // The scope is null if the application has no store that could check the fence.
    internal KeyClaim(
        KeyFence fence,
        CommandScope? commands,
        Func<Task> release,
        Func<KeyClaimEndReason?> endReason,
        CancellationToken cancellationToken) =>
        (_fence, _commands, _release, _endReason, Lost) = (fence, commands, release, endReason, cancellationToken);

    /// <summary>The key.</summary>
    public string Key => _fence.Key;

    /// <inheritdoc cref="IOwnedKey{TOwner}.FencingToken"/>
    public FencingToken FencingToken => new(_fence.Token);

    /// <summary>Canceled when the claim ends. Close the connection then, because it gets no further commands.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Why the claim has ended. It is set before <see cref="Lost"/> is canceled, and never changes.</summary>
    /// <value>Null while the claim accepts commands.</value>
    public KeyClaimEndReason? EndReason => _endReason();

    /// <summary>
    /// Applies the claim's fence to the calling code. Its commits, including those of the commands that it sends, then
    /// fail with <see cref="CatgaErrorCodes.Fenced"/> once the key has another owner or is released.
    /// </summary>
    /// <remarks>The handlers that run on the owner are always fenced.</remarks>
    /// <returns>An object that ends the scope when it is disposed.</returns>
    public IDisposable BeginFencedScope() => new FencedScope(_commands, _fence);

    /// <summary>Cancels the running handlers and releases the key. Disposing it again does nothing.</summary>
    /// <returns>A task that completes when the key is released.</returns>
    public ValueTask DisposeAsync() => new(_release());

    private sealed class FencedScope : IDisposable
    {
        private readonly CommandScope? _commands;
        private readonly KeyFence? _outer;

        public FencedScope(CommandScope? commands, KeyFence fence)
        {
            _commands = commands;
            _outer = commands?.Context.Fence;
            Apply(fence.WithSender(_outer));
        }

        public void Dispose() => Apply(_outer);

        private void Apply(KeyFence? fence) => _commands?.Context = _commands.Context with { Fence = fence };
    }
}
