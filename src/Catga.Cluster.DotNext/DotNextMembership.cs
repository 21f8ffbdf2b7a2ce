using System.Net;
using Catga.Cluster.Engines;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Catga.Cluster.DotNext;

/// <summary>Adds and removes members on the leader.</summary>
internal sealed class DotNextMembership(IDotNextTransport transport) : IDisposable
{
    public const string NeedsPersistentLog = "DotNext can change its members only with a persistent log. Set "
        + "Cluster:PersistentStatePath, or call UsePersistentLog if you configure the cluster yourself.";

    public const string NeedsTcpAddress = "DotNext needs the TCP address of a new member. Add it with "
        + "RaftCluster.AddMemberAsync on the leader.";

    // DotNext rejects a change while another one is in progress.
    private readonly SemaphoreSlim _changeLock = new(1);

    /// <inheritdoc cref="IClusterEngine.ChangeMemberAsync"/>
    /// <exception cref="NotLeaderException">This node does not lead.</exception>
    public async ValueTask<CatgaError?> ChangeAsync(
        MemberChange change, string member, CancellationToken cancellationToken)
    {
        if (change == MemberChange.Demote)
            return CatgaError.Invalid("DotNext cannot remove a member's vote. Remove the member instead.");

        // Otherwise DotNext reports a success, but the members stay as they are.
        if (transport.Cluster.AuditTrail is not WriteAheadLog)
            return CatgaError.Invalid(NeedsPersistentLog);

        bool isAdding = change == MemberChange.Add;
        EndPoint? address = isAdding
            ? transport.FindAddress(member)
            : transport.Cluster.Members.Select(known => known.EndPoint)
                .FirstOrDefault(known => transport.NameOf(known) == member);
        if (address is null)
            return isAdding ? CatgaError.Invalid(NeedsTcpAddress) : null;

        await _changeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await ApplyAsync(address, isAdding, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _changeLock.Release();
        }
    }

    public void Dispose() => _changeLock.Dispose();

    private async Task<CatgaError?> ApplyAsync(EndPoint address, bool isAdding, CancellationToken cancellationToken)
    {
        try
        {
            if (await (isAdding
                ? transport.AddMemberAsync(address, cancellationToken)
                : transport.RemoveMemberAsync(address, cancellationToken)).ConfigureAwait(false))
            {
                return null;
            }
        }
        catch (RaftProtocolException refusal)
        {
            return CatgaError.Unavailable(
                $"DotNext did not change the members: {refusal.Message.TrimEnd('.')}. If its failure detector has "
                + "removed a member, restart the leader.");
        }

        // DotNext also returns false if an earlier attempt has already made the change.
        IReadOnlyCollection<EndPoint> stored =
            await transport.LoadMembersAsync(cancellationToken).ConfigureAwait(false);
        return stored.Select(transport.NameOf).Contains(transport.NameOf(address), StringComparer.Ordinal) == isAdding
            ? null
            : CatgaError.Unavailable(
                "DotNext did not change the members. Check that the node is running, and try again.");
    }
}
