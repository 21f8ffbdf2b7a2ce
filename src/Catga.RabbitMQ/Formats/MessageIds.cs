using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Catga.Messaging.Foreign;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>Finds the id of a received message. A repeat must have the same one.</summary>
internal static class MessageIds
{
    /// <summary>Finds the id in the properties, or where the options say.</summary>
    /// <exception cref="FormatException">The message has no id.</exception>
    internal static Guid Find(
        IReadOnlyBasicProperties properties, ReadOnlyMemory<byte> content, RabbitMqOptions options)
    {
        return properties.MessageId switch
        {
            null or "" when options.MessageId is { } find => FindInContent(content, find),
            null or "" => throw new FormatException(
                "The message has no id, so a repeat could not be recognized. Let its sender set the property "
                + "message_id, or set RabbitMqOptions.MessageId to a function that finds the id in the content."),
            var text when Guid.TryParse(text, out Guid id) => id,
            var text => new(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16)),
        };
    }

    private static Guid FindInContent(ReadOnlyMemory<byte> content, Func<JsonElement, Guid> find)
    {
        try
        {
            using var document = JsonDocument.Parse(ForeignValues.WithoutByteOrderMark(content));
            return find(document.RootElement);
        }
        catch (Exception failure)
        {
            // The function belongs to the application, and can throw anything.
            throw new FormatException(
                $"RabbitMqOptions.MessageId finds no id in the content. {failure.Message}", failure);
        }
    }
}
