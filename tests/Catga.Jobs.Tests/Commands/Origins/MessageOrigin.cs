namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>
/// Where a command or an event comes from. Each member has a row in the tables of <see cref="OriginsDocumentReader"/>. In a
/// cluster, the work starts on a follower unless the member says otherwise.
/// </summary>
public enum MessageOrigin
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
    internal static bool IsRun(this MessageOrigin origin) => origin
        is MessageOrigin.BackgroundEndpoint or MessageOrigin.EnqueuedCommand or MessageOrigin.DelayedCommand or MessageOrigin.Timer or MessageOrigin.RecurringJob
        or MessageOrigin.BackgroundOutboxEvent or MessageOrigin.BackgroundBusEvent;

    internal static bool IsEvent(this MessageOrigin origin) => origin
        is MessageOrigin.OutboxEvent or MessageOrigin.BackgroundOutboxEvent or MessageOrigin.BusEvent or MessageOrigin.BackgroundBusEvent;

    internal static bool IsBus(this MessageOrigin origin) => origin
        is MessageOrigin.BusCommand or MessageOrigin.BusCommandOnTheLeader or MessageOrigin.BusEvent or MessageOrigin.BackgroundBusEvent;

    internal static bool IsMapped(this MessageOrigin origin) => origin is MessageOrigin.MappedEndpoint or MessageOrigin.BackgroundEndpoint;

    internal static bool NeedsCluster(this MessageOrigin origin) =>
        origin is MessageOrigin.ForwardedSend or MessageOrigin.SendToOwner or MessageOrigin.BusCommandOnTheLeader;
}
