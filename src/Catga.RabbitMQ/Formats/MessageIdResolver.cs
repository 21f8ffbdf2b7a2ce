using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Catga.Messaging.Foreign;
using Microsoft.Extensions.Logging;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>Finds the id of a received message. A duplicate must have the same id.</summary>
internal sealed class MessageIdResolver(RabbitMqOptions options, ILogger logger)
{
    private volatile bool _hasWarned;

    /// <summary>Finds the id in the properties, or with the function from the options.</summary>
    /// <exception cref="FormatException">The message has no id.</exception>
    internal Guid Find(IReadOnlyBasicProperties properties, ReadOnlyMemory<byte> content)
    {
        if (options.MessageId is not { } find)
            return FindInProperties(properties);
        if (options.PrefersIdInContent is true || string.IsNullOrEmpty(properties.MessageId))
            return FindInContent(content, find);

        Guid id = FindInProperties(properties);
        if (options.PrefersIdInContent is null && !_hasWarned && HasOtherId(content, find, id))
        {
            _hasWarned = true;
            RabbitMqLog.TwoIds(logger, id);
        }

        return id;
    }

    private static bool HasOtherId(ReadOnlyMemory<byte> content, Func<JsonElement, Guid> find, Guid id)
    {
        try
        {
            return FindInContent(content, find) != id;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    private static Guid FindInProperties(IReadOnlyBasicProperties properties)
    {
        return properties.MessageId switch
        {
            null or "" => throw new FormatException(
                "The message has no ID, so Catga cannot detect duplicates. Set the message_id property in the sender, "
                + "or set RabbitMqOptions.MessageId to a function that finds the ID in the content."),
            var text when Guid.TryParse(text, out Guid id) => id,
            var text => new(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16)),
        };
    }

    private static Guid FindInContent(ReadOnlyMemory<byte> content, Func<JsonElement, Guid> find)
    {
        try
        {
            using JsonDocument document = ForeignDocument.Parse(content);
            return find(document.RootElement);
        }
        catch (Exception failure)
        {
            // The function belongs to the application, and can throw anything.
            throw new FormatException(
                $"RabbitMqOptions.MessageId found no ID in the content. {failure.Message}", failure);
        }
    }
}
