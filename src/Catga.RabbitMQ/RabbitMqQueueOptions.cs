namespace Catga.RabbitMQ;

/// <summary>The limit and retry options for one queue, returned by <see cref="RabbitMqOptions.ForQueue"/>.</summary>
public sealed class RabbitMqQueueOptions
{
    internal RabbitMqQueueOptions()
    {
    }

    /// <summary>
    /// How many messages from this queue a replica handles concurrently, in addition to those from other queues.
    /// </summary>
    /// <value>1 to 1,000. Default: null, which means that the queue shares the service's concurrency limit.</value>
    public int? MaxParallelMessages { get; set; }

    /// <summary>The delay after each failed attempt to handle a message from this queue.</summary>
    /// <value>Default: null, which means <see cref="RabbitMqOptions.RetryDelays"/>.</value>
    public IReadOnlyList<TimeSpan>? RetryDelays { get; set; }

    /// <summary>The timeout for the handlers of a message from this queue.</summary>
    /// <value>Default: null, which means <see cref="RabbitMqOptions.HandlerTimeout"/>.</value>
    public TimeSpan? HandlerTimeout { get; set; }
}
