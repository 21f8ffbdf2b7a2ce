namespace Catga.Cluster;

/// <summary>
/// Makes this node the owner of a key, so that <c>[ForwardToOwner]</c> commands for that key run here. Register it with
/// <c>AddKeyClaims</c>.
/// </summary>
/// <typeparam name="TState">What the handlers work with, such as the connection of a device.</typeparam>
public interface IKeyClaims<in TState>
    where TState : class
{
    /// <summary>Claims a key. The newest claim wins: it ends an earlier one on any node.</summary>
    /// <remarks>
    /// The call waits while the former owner does not respond, until its lock expires, and during the grace period of a
    /// new leader. If this node is stopping or draining its claims, or a newer claim exists, the returned claim has
    /// already ended, and <see cref="KeyClaim.EndReason"/> says why. Claims that different nodes make at almost the
    /// same time can count in either order.
    /// </remarks>
    /// <param name="key">The key, 1 to 200 characters long. Keys are case-sensitive.</param>
    /// <param name="state">The value of <see cref="IOwnedKey{TOwner}.State"/>. Catga does not dispose it.</param>
    /// <param name="cancellationToken">Cancels the wait. It has no effect on the returned claim.</param>
    /// <returns>The claim, which the caller must dispose.</returns>
    /// <exception cref="ArgumentException">The key is empty, too long, or not valid Unicode.</exception>
    /// <exception cref="CatgaException">
    /// The cluster has not granted the key in time, or this node has <c>Cluster:Tasks:MaxKeys</c> claims.
    /// </exception>
    Task<KeyClaim> ClaimAsync(string key, TState state, CancellationToken cancellationToken = default);
}
