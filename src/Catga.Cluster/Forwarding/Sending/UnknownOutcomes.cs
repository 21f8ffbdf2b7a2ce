using Catga.Tenancy;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Remembers the IDs that this node has sent with an unknown outcome, so that no resend runs again.</summary>
/// <remarks>A transaction needs no such memory, because any leader finds the reply that it records.</remarks>
internal sealed class UnknownOutcomes(
    IOptions<RaftClusterConfiguration> cluster, TimeProvider clock, TenantDeclaration? tenants = null)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly Lock _lock = new();
    private readonly Dictionary<(string, Guid, string?), OpenAttempt> _attempts = [];
    private readonly Queue<((string, Guid, string?) Key, long AddedAt)> _order = [];

    public OpenAttempt? Find(ForwardedCommand command)
    {
        if (!Applies(command))
            return null;

        lock (_lock)
        {
            ForgetOld();
            return _attempts.TryGetValue(KeyOf(command), out OpenAttempt attempt) ? attempt : null;
        }
    }

    public void Add(ForwardedCommand command, OpenAttempt attempt)
    {
        if (!Applies(command))
            return;

        lock (_lock)
        {
            if (_attempts.TryAdd(KeyOf(command), attempt))
                _order.Enqueue((KeyOf(command), clock.GetTimestamp()));
            ForgetOld();
        }
    }

    private static bool Applies(ForwardedCommand command) =>
        command is { SendId: not null, RecordedSince: null, IsRepeatable: false, IsClientCommandForLeader: true };

    private (string, Guid, string?) KeyOf(ForwardedCommand command) => (
        command.Message,
        tenants?.Find(command.Headers) is { } tenant ? Tenant.Derive(tenant.Id, command.CommandId) : command.CommandId,
        command.Caller);

    private void ForgetOld()
    {
        while (_order.Count > _options.MaxRecordedReplies
            || (_order.Count > 0 && clock.GetElapsedTime(_order.Peek().AddedAt) > _options.ReplyWindow))
        {
            _attempts.Remove(_order.Dequeue().Key);
        }
    }
}

/// <summary>An attempt that may have run a command.</summary>
/// <param name="Term">The term of the leader that received it.</param>
/// <param name="SentAt">When the first attempt was sent, on the monotonic clock.</param>
/// <param name="Endpoint">The node that may still have the response; null if there is none.</param>
internal readonly record struct OpenAttempt(long Term, long SentAt, string? Endpoint);
