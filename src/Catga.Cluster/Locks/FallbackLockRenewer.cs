using System.Collections.Concurrent;
using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;

namespace Catga.Cluster.Locks;

/// <summary>Renews overdue locks without the thread pool of this process.</summary>
/// <remarks>
/// The usual renewal is a command, which waits while the thread pool of the holder or of the leader is starved, and
/// while leadership is handed over. A node can call another one from its own thread, but its server needs the pool. So
/// a holder calls the leader, and a starved leader calls the other nodes to collect their renewals. If the leader is
/// silent, the holder follows <see cref="IExtendsLocksDuringElection"/>.
/// </remarks>
internal sealed class FallbackLockRenewer
{
    private readonly IClusterEngine _engine;
    private readonly LockService _service;
    private readonly NodeLocks _locks;
    private readonly ThreadPoolStarvationMonitor _pool;
    private readonly BlockingSender _sender;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<string, bool> _calledNodes = new(StringComparer.Ordinal);
    private string? _leader;
    private Task _watchTask = Task.CompletedTask;

    public FallbackLockRenewer(
        IClusterEngine engine,
        LockService service,
        NodeLocks locks,
        ThreadPoolStarvationMonitor pool,
        BlockingSender sender,
        TimeProvider clock,
        ILogger<FallbackLockRenewer> logger)
    {
        _engine = engine;
        _service = service;
        _locks = locks;
        _pool = pool;
        _sender = sender;
        _logger = logger;
        _clock = clock;
        pool.Ticked += OnTick;
    }

    private void OnTick()
    {
        bool hasOverdue = _locks.HasOverdue;
        if (_pool.IsStuck || (!hasOverdue && !_pool.IsBusy))
            return;

        EngineStatus status = _engine.Status;
        if (_engine.Leadership is not null)
        {
            _locks.RenewOverdue(_service.Renew);
            foreach (ClusterMember member in status.Members)
            {
                bool hasServer = member.Endpoint != RaftClusterConfiguration.NoEndpoint;
                if (_pool.IsBusy && hasServer && member.Endpoint != status.Endpoint)
                    Call(member.Endpoint, Collect);
            }
        }
        else if ((_leader = status.LeaderEndpoint ?? _leader) is { } leader && hasOverdue)
        {
            Call(leader, Renew);
            if (_engine is IExtendsLocksDuringElection watcher && _watchTask.IsCompleted)
                _watchTask = Task.Run(() => WatchAsync(watcher), CancellationToken.None);
        }
    }

    private async Task WatchAsync(IExtendsLocksDuringElection watcher)
    {
        long askedAt = _clock.GetTimestamp();
        try
        {
            if (await watcher.ConfirmSilenceAsync().ConfigureAwait(false) is { } renewedWithin)
                _locks.ExtendDuringSilence(askedAt, renewedWithin);
        }
        catch (Exception failure)
        {
            LockLog.WatchFailed(_logger, failure);
        }
    }

    private void Renew(string leader) => _locks.RenewOverdue(overdue => _sender.Send(leader, overdue));

    private void Collect(string node)
    {
        RenewLocks? overdue = _sender.Send(node, new CollectRenewals(Answer: null));
        while (overdue is { Locks.Length: > 0 })
        {
            Renewals answer = _service.Renew(overdue);
            RenewLocks? next = _sender.Send(node, new CollectRenewals(answer));
            overdue = NodeLocks.MayHaveMore(overdue, answer) ? next : null;
        }
    }

    // Each call has its own thread, so that an unresponsive node does not delay the others.
    private void Call(string node, Action<string> call)
    {
        if (!_calledNodes.TryAdd(node, true))
            return;

        _ = DedicatedThread.RunAsync("catga locks", () =>
        {
            try
            {
                call(node);
            }
            catch (Exception failure)
            {
                LockLog.CallFailed(_logger, failure, node);
            }
            finally
            {
                _calledNodes.TryRemove(node, out _);
            }
        });
    }
}
