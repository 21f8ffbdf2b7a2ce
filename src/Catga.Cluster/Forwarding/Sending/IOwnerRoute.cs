namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Finds the owner of one key for the attempts of a command.</summary>
internal interface IOwnerRoute
{
    /// <summary>The name of the key's lock.</summary>
    string Resource { get; }

    /// <summary>Finds the owner. It asks the leader only if this node knows of none.</summary>
    /// <param name="limit">How long to wait for the leader.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    ValueTask<FoundOwner> FindAsync(TimeSpan limit, CancellationToken cancellationToken);

    /// <summary>Forgets the cached owner, because it has rejected the command or has not responded.</summary>
    void Forget();
}

/// <summary>Where an attempt goes. The default value means this node.</summary>
/// <param name="Endpoint">The address of another node.</param>
/// <param name="Refusal">Why no node gets the attempt, and whether that can change soon.</param>
internal readonly record struct FoundOwner(string? Endpoint, ForwardedCommandResponse? Refusal = null);
