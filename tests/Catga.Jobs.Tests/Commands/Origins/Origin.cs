namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>
/// Where a command or an event comes from. Each member has a row in the tables of <see cref="OriginsPage"/>. In a
/// cluster, the work starts on a follower unless the member says otherwise.
/// </summary>
public enum Origin
{
    /// <summary>Code on the leader, or in the only process.</summary>
    DirectSend,

    ForwardedSend,

    /// <summary>A command with <c>[ForwardToOwner]</c>, whose key another node owns.</summary>
    SendToOwner,

    MappedEndpoint,

    BackgroundEndpoint,

    EnqueuedCommand,

    DelayedCommand,

    Timer,

    RecurringJob,

    OutboxEvent,

    /// <summary>An event of the outbox for a handler with <c>[Background]</c>.</summary>
    BackgroundOutboxEvent,

    BusCommand,

    BusCommandOnTheLeader,

    BusEvent,

    BackgroundBusEvent,

    /// <summary>An origin that Catga does not know, such as a webhook, which calls <c>ICommandReceiver</c>.</summary>
    CustomSource,
}

internal static class OriginKinds
{
    internal static bool IsRun(this Origin origin) => origin
        is Origin.BackgroundEndpoint or Origin.EnqueuedCommand or Origin.DelayedCommand or Origin.Timer or Origin.RecurringJob
        or Origin.BackgroundOutboxEvent or Origin.BackgroundBusEvent;

    internal static bool IsEvent(this Origin origin) => origin
        is Origin.OutboxEvent or Origin.BackgroundOutboxEvent or Origin.BusEvent or Origin.BackgroundBusEvent;

    internal static bool IsBus(this Origin origin) => origin
        is Origin.BusCommand or Origin.BusCommandOnTheLeader or Origin.BusEvent or Origin.BackgroundBusEvent;

    internal static bool IsMapped(this Origin origin) => origin is Origin.MappedEndpoint or Origin.BackgroundEndpoint;

    internal static bool NeedsCluster(this Origin origin) =>
        origin is Origin.ForwardedSend or Origin.SendToOwner or Origin.BusCommandOnTheLeader;
}
