using System.Globalization;
using System.Text;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>Reads AMQP headers. The client returns texts as bytes.</summary>
internal static class HeaderReader
{
    internal static string? ReadText(this IReadOnlyBasicProperties properties, string name) =>
        properties.Headers?.TryGetValue(name, out object? value) == true ? ToText(value) : null;

    /// <summary>Reads a counter. A value that is missing, negative or absurdly high counts as zero.</summary>
    internal static int ReadNumber(this IReadOnlyBasicProperties properties, string name) =>
        ushort.TryParse(properties.ReadText(name), CultureInfo.InvariantCulture, out ushort number) ? number : 0;

    /// <summary>Returns the value as text; null if it is a table or a list.</summary>
    internal static string? ToText(object? value) => value switch
    {
        byte[] text => Encoding.UTF8.GetString(text),
        string text => text,
        int or long or bool => string.Create(CultureInfo.InvariantCulture, $"{value}"),
        _ => null,
    };

    /// <summary>Finds the routing key with which the message was published first.</summary>
    internal static string FindRoutingKey(this IReadOnlyBasicProperties properties, string current) =>
        properties.ReadText(HeaderNames.RoutingKey) ?? FindDeadRoutingKey(properties) ?? current;

    /// <summary>Finds the queue in which the message has arrived first; null if it is still there.</summary>
    internal static string? FindFirstQueue(this IReadOnlyBasicProperties properties) =>
        properties.ReadText(HeaderNames.Queue) ?? properties.ReadText(HeaderNames.DeadQueue);

    // The broker adds a table for each queue that has given the message up, with the newest first.
    private static string? FindDeadRoutingKey(IReadOnlyBasicProperties properties) =>
        properties.Headers?.TryGetValue("x-death", out object? value) == true
        && value is IList<object?> { Count: > 0 } deaths
        && deaths[^1] is IDictionary<string, object?> first
        && first.TryGetValue("routing-keys", out object? keys)
        && keys is IList<object?> { Count: > 0 } list
            ? ToText(list[0])
            : null;
}
