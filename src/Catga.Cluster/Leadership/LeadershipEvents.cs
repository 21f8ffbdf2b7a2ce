using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.Leadership;

/// <summary>Tells subscribers when this node starts and stops leading. A slow one does not delay the others.</summary>
internal sealed class LeadershipEvents(ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly SubscriberNotifier<bool> _subscribers = new(keepsAll: true, logger);
    private readonly List<(Action<bool> Called, IDisposable Subscription)> _subscriptions = [];
    private EngineLeadership? _reportedLeadership;

    public void Add(Action<bool>? called)
    {
        if (called is null)
            return;
        lock (_lock)
            _subscriptions.Add((called, _subscribers.Add(called)));
    }

    public void Remove(Action<bool>? called)
    {
        lock (_lock)
        {
            int last = _subscriptions.FindLastIndex(subscription => subscription.Called == called);
            if (last < 0)
                return;
            _subscriptions[last].Subscription.Dispose();
            _subscriptions.RemoveAt(last);
        }
    }

    /// <summary>Reports that the previous leadership has ended and that this one has begun.</summary>
    public void Tell(EngineLeadership? leadership)
    {
        lock (_lock)
        {
            if (_reportedLeadership == leadership)
                return;
            if (_reportedLeadership is not null)
                _subscribers.Publish(false);
            if (leadership is not null)
                _subscribers.Publish(true);
            _reportedLeadership = leadership;
        }
    }
}
