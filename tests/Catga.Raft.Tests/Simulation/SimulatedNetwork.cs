namespace Catga.Raft.Tests.Simulation;

/// <summary>Links that lose, delay, repeat and reorder, and that break in one direction or in both.</summary>
internal sealed class SimulatedNetwork(VirtualTimeScheduler schedule, Random random, FaultProfile profile)
{
    private static readonly TimeSpan Healthy = TimeSpan.FromMilliseconds(8);
    private readonly HashSet<(NodeId From, NodeId To)> _broken = [];
    private readonly Dictionary<(NodeId From, NodeId To), TimeSpan> _lastArrival = [];
    private readonly Dictionary<(NodeId From, NodeId To), BandwidthLimitedLink> _slowLinks = [];

    public bool IsHealed { get; private set; }

    /// <summary>Bounds the bytes on slow links; null if the profile has none.</summary>
    public RetransmissionLimitChecker? RepeatedBytes { get; } =
        profile.HasSlowLinks ? new(SimulatedCluster.MaxInFlight * profile.SnapshotChunkBytes) : null;

    public void Send(NodeId from, NodeId to, RaftMessage message, Action deliver)
    {
        RepeatedBytes?.Sent(from, to, message);
        if (_broken.Contains((from, to)) || (!IsHealed && random.Happens(profile.Loss)))
        {
            RepeatedBytes?.Lost(from, to);
            return;
        }

        if (profile.HasSlowLinks)
            FindSlowLink(from, to).Send(message, () => Arrive(from, to, deliver));
        else
            Deliver(from, to, deliver);
        if (!IsHealed && random.Happens(profile.Duplication))
            Deliver(from, to, deliver);
    }

    public void Break(NodeId from, NodeId to) => _broken.Add((from, to));

    public void Mend() => _broken.Clear();

    /// <summary>Ends all network faults. Slow links stay slow.</summary>
    public void Heal()
    {
        IsHealed = true;
        Mend();
    }

    private void Deliver(NodeId from, NodeId to, Action deliver)
    {
        TimeSpan arrival = schedule.Now + random.Between(profile.MinDelay, IsHealed ? Healthy : profile.MaxDelay);
        if (!profile.MayOvertake && _lastArrival.TryGetValue((from, to), out TimeSpan last) && arrival < last)
            arrival = last;
        _lastArrival[(from, to)] = arrival;
        schedule.At(arrival, () => Arrive(from, to, deliver));
    }

    // A partition also drops the messages in flight.
    private void Arrive(NodeId from, NodeId to, Action deliver)
    {
        if (_broken.Contains((from, to)))
            RepeatedBytes?.Lost(from, to);
        else
            deliver();
    }

    // The node "a" is far away. The others are close enough to elect a leader among themselves.
    private BandwidthLimitedLink FindSlowLink(NodeId from, NodeId to)
    {
        if (_slowLinks.TryGetValue((from, to), out BandwidthLimitedLink? link))
            return link;

        TimeSpan latency = random.Between(profile.MinDelay, from.Value == "a" || to.Value == "a" ? profile.MaxDelay : Healthy);
        return _slowLinks[(from, to)] = new BandwidthLimitedLink(schedule, random.Next(profile.BytesPerSecond, 3 * profile.BytesPerSecond), latency);
    }
}
