namespace Catga.Cluster;

/// <summary>
/// Gives a handler with <see cref="ForwardToOwnerAttribute{TOwner}"/> access to the owner of its key.
/// </summary>
/// <remarks>
/// Read the properties while you handle a request, not in the constructor. At any other time, they throw an
/// <see cref="InvalidOperationException"/>.
/// </remarks>
/// <typeparam name="TOwner">The type in the handler's attribute.</typeparam>
public interface IOwnedKey<out TOwner>
    where TOwner : class
{
    /// <summary>The key.</summary>
    string Key { get; }

    /// <summary>The running keyed task, or the state that was passed to <c>ClaimAsync</c>.</summary>
    /// <remarks>Handlers run concurrently with each other and with the owner.</remarks>
    TOwner State { get; }

    /// <summary>A token with which other systems can reject a former owner. Later owners have greater ones.</summary>
    FencingToken FencingToken { get; }
}
