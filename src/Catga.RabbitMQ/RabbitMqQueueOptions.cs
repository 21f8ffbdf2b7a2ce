namespace Catga.RabbitMQ;

/// <summary>The limits and retries of one queue. <see cref="RabbitMqOptions.ForQueue"/> returns them.</summary>
public sealed class RabbitMqQueueOptions
{
    internal RabbitMqQueueOptions()
    {
    }

    /// <summary>How many messages of this queue a replica handles at the same time, beside those of others.</summary>
    /// <value>1 to 1,000. Default: null, which means that it shares the concurrency limit of the service.</value>
    public int? MaxParallelMessages { get; set; }

    /// <summary>How long to wait after each failed attempt to handle a message of this queue.</summary>
    /// <value>Default: null, which means <see cref="RabbitMqOptions.RetryDelays"/>.</value>
    public IReadOnlyList<TimeSpan>? RetryDelays { get; set; }

    /// <summary>How long the handlers of a message of this queue can take.</summary>
    /// <value>Default: null, which means <see cref="RabbitMqOptions.HandlerTimeout"/>.</value>
    public TimeSpan? HandlerTimeout { get; set; }
}
