namespace Catga.Telemetry;

/// <summary>The names of Catga's activities, metrics and tags. They never change.</summary>
/// <remarks>
/// The package <c>Catga.OpenTelemetry</c> adds them to OpenTelemetry with <c>AddCatgaInstrumentation()</c>. Nothing is
/// measured when there is no listener.
/// </remarks>
public static class CatgaTelemetry
{
    /// <summary>The name of the activity source for requests and for messages that arrive from a bus.</summary>
    public const string ActivitySourceName = "Catga";

    /// <summary>The name of the meter that contains all instruments.</summary>
    public const string MeterName = "Catga";

    /// <summary>
    /// Histogram: the duration of requests in seconds, by <see cref="RequestName"/>, <see cref="Outcome"/> and
    /// <see cref="ErrorType"/>.
    /// </summary>
    public const string RequestDuration = "catga.request.duration";

    /// <summary>Counter: messages that were published from the outbox, by <see cref="MessageName"/>.</summary>
    public const string OutboxPublished = "catga.outbox.published";

    /// <summary>Counter: failed attempts to publish a message from the outbox, by <see cref="MessageName"/>.</summary>
    public const string OutboxFailed = "catga.outbox.failed";

    /// <summary>Counter: messages that became dead letters, by <see cref="MessageName"/>.</summary>
    public const string OutboxDead = "catga.outbox.dead";

    /// <summary>
    /// Histogram: the duration of each handler attempt for an outbox or bus message, in seconds, by
    /// <see cref="MessageName"/>, <see cref="HandlerName"/>, <see cref="DeliveryOrigin"/>, <see cref="Outcome"/> and
    /// <see cref="ErrorType"/>.
    /// </summary>
    public const string DeliveryDuration = "catga.delivery.duration";

    /// <summary>Counter: received messages that were dead-lettered, by <see cref="DeliveryOrigin"/>.</summary>
    public const string DeliveryGivenUp = "catga.delivery.given_up";

    /// <summary>
    /// Histogram: the duration of each attempt of a run in seconds, by <see cref="QueueName"/>,
    /// <see cref="RequestName"/> and <see cref="Outcome"/>.
    /// </summary>
    public const string RunDuration = "catga.run.duration";

    /// <summary>
    /// Histogram: the time from when a run was due until it started, in seconds, by <see cref="QueueName"/>.
    /// </summary>
    public const string RunWaitingTime = "catga.run.waiting_time";

    /// <summary>
    /// Counter: runs that failed permanently, and job runs that were skipped or missed, by <see cref="QueueName"/>,
    /// <see cref="RequestName"/> and <see cref="RunState"/>.
    /// </summary>
    public const string RunGivenUp = "catga.run.given_up";

    /// <summary>Gauge: the runs in a queue, by <see cref="QueueName"/> and <see cref="RunState"/>.</summary>
    public const string QueueLength = "catga.queue.length";

    /// <summary>Gauge: how long the next run has been due, in seconds, by <see cref="QueueName"/>.</summary>
    public const string QueueDelay = "catga.queue.delay";

    /// <summary>Tag: the name of a run queue, or <c>(scheduler)</c> for runs that are not in a queue.</summary>
    public const string QueueName = "catga.queue.name";

    /// <summary>Tag: the run state in lowercase, such as <c>due</c>, <c>retried</c> or <c>failed</c>.</summary>
    public const string RunState = "catga.run.state";

    /// <summary>Tag: the class of a handler.</summary>
    public const string HandlerName = "catga.handler.name";

    /// <summary>Tag: where a message comes from, such as <c>outbox</c> or <c>queue billing</c>.</summary>
    public const string DeliveryOrigin = "catga.delivery.origin";

    /// <summary>Gauge: how long work has been due without progress, in seconds, by <see cref="WorkName"/>.</summary>
    public const string WorkStandstill = "catga.work.standstill";

    /// <summary>
    /// Tag: <c>outbox</c>, <c>jobs</c>, <c>queues</c>, <c>queue</c> with a name, or <c>replies</c> for the removal of
    /// expired replies.
    /// </summary>
    public const string WorkName = "catga.work.name";

    /// <summary>Tag: the name that identifies the request outside this process.</summary>
    public const string RequestName = "catga.request.name";

    /// <summary>Tag: <c>success</c>, <c>failure</c> (a failed result), <c>exception</c> or <c>cancelled</c>.</summary>
    public const string Outcome = "catga.outcome";

    /// <summary>Tag: the error code of a failed result, or the type of an exception. Not set on success.</summary>
    public const string ErrorType = "error.type";

    /// <summary>Tag: the ID of a message on a bus.</summary>
    public const string MessageId = "messaging.message.id";

    /// <summary>Tag: the name of a message on a bus.</summary>
    public const string MessageName = "messaging.destination.name";

    /// <summary>Tag: the bus that delivered a message. The value is <c>catga</c> for the in-process bus.</summary>
    public const string MessagingSystem = "messaging.system";

    /// <summary>Tag: the name of the operation on a message. The value is <c>process</c>.</summary>
    public const string MessagingOperationName = "messaging.operation.name";

    /// <summary>
    /// Tag: the type of operation on a message. The value is <c>process</c> when the message was handled.
    /// </summary>
    public const string MessagingOperation = "messaging.operation.type";
}
