using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ;

/// <summary>Checks the options when the application starts.</summary>
internal sealed class RabbitMqOptionsValidator : IValidateOptions<RabbitMqOptions>
{
    // By default, the broker closes the channel after 30 minutes without an acknowledgement.
    private static readonly TimeSpan DefaultMaxHoldTime = TimeSpan.FromMinutes(25);

    public ValidateOptionsResult Validate(string? name, RabbitMqOptions options)
    {
        ValidateOptionsResultBuilder result = new();
        if (options.Broker.Scheme is not ("amqp" or "amqps"))
            result.AddError("RabbitMqOptions.Broker must be an address such as amqp://user:password@host.");
        if (options.Hosts.Any(host => Connections.BrokerConnectionFactory.ReadHost(host) is null))
            result.AddError("Each value in RabbitMqOptions.Hosts must be one host, such as rabbit-1 or rabbit-1:5672.");
        if (!IsExchangeType(options.ExchangeType))
            result.AddError("RabbitMqOptions.ExchangeType must be topic, direct or fanout.");
        if (options.MaxMessageBytes < 1)
            result.AddError("RabbitMqOptions.MaxMessageBytes must be at least 1.");
        if (options.AcknowledgementTimeout < TimeSpan.FromSeconds(1) || options.AcknowledgementTimeout.TotalDays > 7)
            result.AddError("RabbitMqOptions.AcknowledgementTimeout must be between 1 second and 7 days.");
        if (options.StopTimeout < TimeSpan.Zero || options.StopTimeout.TotalDays > 1)
            result.AddError("RabbitMqOptions.StopTimeout must be between zero and 1 day.");

        Check(result, "RabbitMqOptions", new RabbitMqQueueOptions(), options);
        foreach ((string queue, RabbitMqQueueOptions own) in options.Queues)
            Check(result, $"RabbitMqOptions.ForQueue(\"{queue}\")", own, options);
        foreach ((Type type, RabbitMqMessageOptions way) in options.Messages)
            Check(result, $"RabbitMqOptions.ForMessage<{type.Name}>()", way, options);
        return result.Build();
    }

    private static void Check(
        ValidateOptionsResultBuilder result, string name, RabbitMqQueueOptions queue, RabbitMqOptions options)
    {
        IReadOnlyList<TimeSpan> delays = queue.RetryDelays ?? options.RetryDelays;
        TimeSpan timeout = queue.HandlerTimeout ?? options.HandlerTimeout;
        double minutes =
            double.Max(DefaultMaxHoldTime.TotalMinutes, options.AcknowledgementTimeout.TotalMinutes * 5 / 6);
        if ((queue.MaxParallelMessages ?? options.MaxParallelMessages) is < 1 or > 1_000)
            result.AddError($"{name}.MaxParallelMessages must be between 1 and 1,000.");
        if (delays.Any(delay => delay != TimeSpan.Zero && !IsDelay(delay)))
            result.AddError($"Each value in {name}.RetryDelays must be zero, or between 1 second and 1 day.");
        if (options.KeepsOrder && delays.Sum(delay => delay.TotalMinutes) > minutes)
        {
            result.AddError(
                $"With RabbitMqOptions.KeepsOrder, RetryDelays must add up to at most {minutes:0} minutes. The broker "
                + "does not wait longer for an acknowledgment.");
        }

        if (timeout <= TimeSpan.Zero || timeout.TotalMinutes > minutes)
        {
            result.AddError($"{name}.HandlerTimeout must be greater than zero and at most {minutes:0} minutes. To "
                + "allow more, increase the broker's consumer_timeout and RabbitMqOptions.AcknowledgementTimeout.");
        }
    }

    private static void Check(
        ValidateOptionsResultBuilder result, string name, RabbitMqMessageOptions way, RabbitMqOptions options)
    {
        if (way.ExchangeType is { } kind && !IsExchangeType(kind))
            result.AddError($"{name}.ExchangeType must be topic, direct or fanout.");
        if (way is { Exchange: "" } or { BindingKeys.Count: 0 })
            result.AddError($"{name}.Exchange and BindingKeys must not be empty.");
        if (!options.UsesMassTransit && way is { Exchange: null, ExchangeType: not null })
            result.AddError($"{name}.ExchangeType requires {name}.Exchange to be set.");
    }

    private static bool IsExchangeType(string kind) => kind is "topic" or "direct" or "fanout";

    private static bool IsDelay(TimeSpan delay) => delay >= TimeSpan.FromSeconds(1) && delay <= TimeSpan.FromDays(1);
}
