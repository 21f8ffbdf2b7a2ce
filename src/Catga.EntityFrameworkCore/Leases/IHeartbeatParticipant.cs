namespace Catga.EntityFrameworkCore.Leases;

/// <summary>Statements of another component that are sent with the heartbeat.</summary>
internal interface IHeartbeatParticipant
{
    /// <summary>Whether the heartbeat must keep its connection, because handlers can take all others.</summary>
    bool NeedsConnection { get; }

    void AddTo(HeartbeatBatch batch);
}
