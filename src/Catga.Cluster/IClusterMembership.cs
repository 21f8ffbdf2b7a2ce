using Catga.Dispatch;

namespace Catga.Cluster;

/// <summary>Lists and changes the members of a running cluster. You can use it on any node.</summary>
[RequiresRegistration(typeof(IClusterMembership), RequiresRegistrationAttribute.Cluster)]
public interface IClusterMembership
{
    /// <summary>The members known to this node, or the configured members if the cluster has not formed yet.</summary>
    IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>Returns the current members, and then the new list after each change.</summary>
    /// <param name="cancellationToken">Ends the sequence with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>
    /// An infinite sequence. After several changes in quick succession, it returns only the latest list.
    /// </returns>
    IAsyncEnumerable<IReadOnlyList<ClusterMember>> WatchAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Adds a running node that does not belong to a cluster. The call returns once the node has received the data and
    /// is a voter, or has been added as an observer. It succeeds immediately if the node is already a member.
    /// </summary>
    /// <param name="endpoint">The address of the node, such as <c>http://node3:5000</c>.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>A success if the node is a member; otherwise, an error.</returns>
    ValueTask<CatgaResult<Unit>> AddAsync(string endpoint, CancellationToken cancellationToken = default);

    /// <summary>
    /// Removes a member, whether or not it is running. A removed node rejects commands until you stop it.
    /// </summary>
    /// <param name="nodeId">The name of the member.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>
    /// A success if the node is no longer a member; <see cref="CatgaErrorCodes.NotFound"/> if no member has this name;
    /// otherwise, another error.
    /// </returns>
    ValueTask<CatgaResult<Unit>> RemoveAsync(string nodeId, CancellationToken cancellationToken = default);
}
