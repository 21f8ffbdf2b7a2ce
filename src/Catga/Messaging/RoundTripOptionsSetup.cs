using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Messaging;

/// <summary>Adds round-trip validation after the application has configured the JSON options.</summary>
internal sealed class RoundTripOptionsSetup(CoreDefaults? defaults = null, ILogger<MessageSerializer>? logger = null)
    : IPostConfigureOptions<MessageSerializerOptions>
{
    private readonly WarningDeduplicator _warnings = new();

    public void PostConfigure(string? name, MessageSerializerOptions options) =>
        RoundTripResolver.AddTo(options.Json, defaults is { RefusesChangedValues: true } ? null : Warn);

    private void Warn(Type type, string member)
    {
        if (logger is not null && _warnings.IsNew(type))
            MessagingLog.ChangedWhenRead(logger, type, member);
    }
}
