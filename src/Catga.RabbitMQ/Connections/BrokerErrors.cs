using System.Globalization;
using System.Security.Authentication;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Connections;

/// <summary>Explains in one sentence why the broker rejected an operation.</summary>
internal static class BrokerErrors
{
    internal const int AccessRefused = 403;
    internal const int NotFound = 404;

    private const int PreconditionFailed = 406;

    /// <summary>Describes an exception of the client.</summary>
    internal static string Describe(Exception failure) => failure switch
    {
        OperationInterruptedException { ShutdownReason: { } reason } => Describe(reason),
        BrokerUnreachableException { InnerException: { } inner } => Describe(inner),
        AggregateException { InnerExceptions: [var only] } => Describe(only),
        AuthenticationException => $"TLS failed: {failure.Message} The broker needs a trusted certificate for the host "
            + "in its address. To expect another name, set Ssl.ServerName in RabbitMqOptions.ConfigureConnection.",
        IOException => failure.Message,
        _ => $"{failure.GetType().Name}: {failure.Message}",
    };

    /// <summary>Describes why the broker has closed a connection or a channel.</summary>
    internal static string Describe(ShutdownEventArgs reason) => reason.ReplyCode switch
    {
        AccessRefused => $"The RabbitMQ user lacks a permission: {reason.ReplyText}. Grant it. If the user is only "
            + "forbidden to declare, set RabbitMqOptions.DeclaresTopology to false. Catga then only checks that "
            + "exchanges and queues exist. RabbitMQ 4.2.6 and 4.3.0 still require the configure permission for that "
            + "check. Later versions accept any permission on them.",
        NotFound => $"A resource does not exist on the broker: {reason.ReplyText}.",
        PreconditionFailed when reason.ReplyText.Contains("timed out", StringComparison.Ordinal) =>
            $"The broker timed out waiting for a handler to finish: {reason.ReplyText}. This process now observes that "
            + "timeout. Set RabbitMqOptions.AcknowledgementTimeout to the same value, or increase the broker's "
            + "consumer_timeout.",
        PreconditionFailed when FindMaxMessageBytes(reason) is not null =>
            $"The broker rejected a message because of its size: {reason.ReplyText}.",
        PreconditionFailed => $"The broker rejected the settings: {reason.ReplyText}. If another application declared "
            + "this exchange or queue, use the same settings, or set RabbitMqOptions.DeclaresTopology to false. To set "
            + "the exchange type for one message type, use RabbitMqOptions.ForMessage<T>().ExchangeType.",
        _ => $"The broker closed the connection: {reason.ReplyText}",
    };

    /// <summary>Finds the broker's acknowledgement timeout, if that timeout caused the shutdown.</summary>
    internal static TimeSpan? FindTimeout(ShutdownEventArgs reason) =>
        reason.ReplyText.Split("Timeout value used: ") is [_, var rest]
        && int.TryParse(rest.Split(' ')[0], CultureInfo.InvariantCulture, out int milliseconds) && milliseconds > 0
            ? TimeSpan.FromMilliseconds(milliseconds)
            : null;

    /// <summary>Finds the broker's size limit, if it has rejected a larger message; otherwise null.</summary>
    internal static int? FindMaxMessageBytes(ShutdownEventArgs reason)
    {
        const string Begin = "larger than configured max size ";
        int begin = reason.ReplyText.IndexOf(Begin, StringComparison.Ordinal);
        return begin >= 0 && int.TryParse(
            reason.ReplyText.AsSpan(begin + Begin.Length), CultureInfo.InvariantCulture, out int size) ? size : null;
    }
}
