using System.Runtime.CompilerServices;
using Catga.Background;
using Catga.Cluster.Engines;

namespace Catga.Cluster.Membership;

/// <summary>Shows the members that the engine knows, and sends changes to the leader like other commands.</summary>
internal sealed class ClusterMembership : IClusterMembership, IDisposable
{
    // Well below the timeout of a forwarded command. If a change takes longer, the request is repeated.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly IMediator _mediator;
    private readonly IClusterEngine _engine;
    private readonly TimeProvider _clock;
    private readonly ChangeSignal _changed = new();
    private readonly IDisposable _subscription;

    public ClusterMembership(IMediator mediator, IClusterEngine engine, TimeProvider clock)
    {
        _mediator = mediator;
        _engine = engine;
        _clock = clock;
        _subscription = engine.OnChanged(_changed.Fire);
    }

    public IReadOnlyList<ClusterMember> Members => _engine.Status.Members;

    public async IAsyncEnumerable<IReadOnlyList<ClusterMember>> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        IReadOnlyList<ClusterMember> last = [];
        while (true)
        {
            Task changed = _changed.Next;
            IReadOnlyList<ClusterMember> members = Members;
            if (members.SequenceEqual(last))
                await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
            else
                yield return last = members;
        }
    }

    public ValueTask<CatgaResult<Unit>> AddAsync(string endpoint, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        return Endpoints.Check(endpoint, out Uri? address) is { } wrong
            ? new(CatgaError.Invalid($"The node address is '{endpoint}'; it {wrong}."))
            : ChangeAsync(MemberChange.Add, Endpoints.Format(address!), cancellationToken);
    }

    public ValueTask<CatgaResult<Unit>> RemoveAsync(string nodeId, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(nodeId);
        return ChangeAsync(MemberChange.Remove, nodeId, cancellationToken);
    }

    public void Dispose() => _subscription.Dispose();

    private async ValueTask<CatgaResult<Unit>> ChangeAsync(
        MemberChange change, string member, CancellationToken cancellationToken)
    {
        ChangeMember request = new(change, member, MaxWait);
        for (bool hasBegun = false; ; hasBegun = true)
        {
            CatgaResult<ChangeMemberReply> answer = await _mediator
                .SendAsync<ChangeMember, ChangeMemberReply>(request, cancellationToken).ConfigureAwait(false);
            if (answer.TryGetValue(out ChangeMemberReply? reply, out CatgaError? error))
            {
                if (!reply.IsDone)
                    continue;
                await WaitForChangeAsync(change, member, cancellationToken).ConfigureAwait(false);
                return Unit.Value;
            }

            // An earlier attempt has removed the member, which may have been the leader or this node.
            bool isGone = error.Code == CatgaErrorCodes.NotFound || Members.All(known => known.NodeId != member);
            if (change == MemberChange.Remove && hasBegun && isGone)
                return Unit.Value;

            // The next leader makes the change, if the former one has not.
            bool mayHelp = error.Code is ClusterErrorCodes.NotLeader or ClusterErrorCodes.OutcomeUnknown
                || (hasBegun && error.Code == ClusterErrorCodes.NoLeader);
            if (!mayHelp)
                return error;
            await Task.Delay(RetryDelay, _clock, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until this node knows the change, so that the caller then sees it in the list. A removed node may never
    /// learn of its own removal.
    /// </summary>
    private async Task WaitForChangeAsync(MemberChange change, string member, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(MaxWait, _clock, cancellationToken);
        try
        {
            await foreach (IReadOnlyList<ClusterMember> members in WatchAsync(limit.Token).ConfigureAwait(false))
            {
                if (change == MemberChange.Add
                    ? members.Any(known => known.Endpoint == member)
                    : members.All(known => known.NodeId != member))
                    return;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The change has been made, even though this node has not seen it yet.
        }
    }
}
