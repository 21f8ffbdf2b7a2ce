using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Messaging.Foreign;

/// <summary>Adapts messages from other services, so that they are either read as intended or rejected.</summary>
internal sealed class ForeignReader(
    IMessageRegistry registry,
    IOptions<MessageSerializerOptions> options,
    CoreDefaults? defaults = null,
    ILogger<ForeignReader>? logger = null)
{
    private readonly MessageSerializerOptions _options = options.Value;
    private readonly ConcurrentDictionary<JsonTypeInfo, DeserializableMembers> _members = new();
    private readonly WarningDeduplicator _warnings = new();

    private bool IsStrict => defaults is { RefusesDoubtfulContent: true };

    /// <summary>Returns the message with content that the serializer understands.</summary>
    /// <exception cref="UndeliverableMessageException">The content does not fit the type of the message.</exception>
    internal MessageEnvelope Adapt(MessageEnvelope envelope)
    {
        // MessageReader reports each of these failures.
        if (envelope.Payload.Length > _options.MaxPayloadBytes
            || !registry.TryGetType(envelope.Name, out Type? type)
            || !_options.Json.TryGetTypeInfo(type, out JsonTypeInfo? contract))
        {
            return envelope;
        }

        ForeignJsonRewriter rewriter = new(
            _options.Json, each => _members.GetOrAdd(each, static known => new(known)),
            prefersUtc: defaults is { PrefersUtc: true })
        {
            KeepsSentNames = !IsStrict,
            ChecksDerivedTypes = defaults is { ChecksDerivedTypes: true },
        };
        ReadOnlyMemory<byte> content = rewriter.Adapt(envelope.Payload, contract);
        RefuseOtherContent(envelope, rewriter);
        if (rewriter.HasShiftedTime && !IsStrict && logger is not null && _warnings.IsNew((envelope.Name, "UTC")))
            MessagingLog.ArrivesInUtc(logger, envelope.Name);

        if (rewriter.Problems.Count > 0 && _options.RefusesIncompleteMessages)
        {
            throw new UndeliverableMessageException(
                envelope,
                $"Its content does not match {type.Name}: {string.Join(' ', rewriter.Problems)} If a sender may omit a "
                + "member, make it nullable or give it a default value.");
        }

        foreach (string problem in rewriter.Problems)
        {
            if (logger is not null && _warnings.IsNew((envelope.Name, problem)))
                MessagingLog.Incomplete(logger, envelope.Name, envelope.Id, problem);
        }

        return envelope with { Payload = content };
    }

    private void RefuseOtherContent(MessageEnvelope envelope, ForeignJsonRewriter rewriter)
    {
        if (rewriter.Refusal is not { } refusal)
            return;
        if (IsStrict || _options.RefusesIncompleteMessages)
            throw new UndeliverableMessageException(envelope, refusal);
        if (!rewriter.LacksOnlyZeros && !_options.AcceptsAnyContent)
        {
            throw new UndeliverableMessageException(
                envelope, $"{refusal} To handle it anyway, set Catga:Messages:RefusesIncompleteMessages to false.");
        }
    }
}
