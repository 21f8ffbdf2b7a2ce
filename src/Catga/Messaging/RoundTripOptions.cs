using System.Collections.Concurrent;
using Catga.Starting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Messaging;

/// <summary>Adds the rule about values that must arrive, after the application has set the JSON options.</summary>
internal sealed class RoundTripOptions(ChosenDefaults? defaults = null, ILogger<MessageSerializer>? logger = null)
    : IPostConfigureOptions<MessageSerializerOptions>
{
    private readonly ConcurrentDictionary<Type, bool> _reported = new();

    public void PostConfigure(string? name, MessageSerializerOptions options) =>
        RoundTripResolver.AddTo(options.Json, defaults is { AreStrict: true } ? null : Warn);

    private void Warn(Type type, string member)
    {
        if (logger is not null && _reported.TryAdd(type, true))
            MessagingLog.ChangedWhenRead(logger, type, member);
    }
}
