using Microsoft.Extensions.Options;

namespace Catga.Messaging;

/// <summary>Adds round-trip validation after the application has configured the JSON options.</summary>
internal sealed class RoundTripOptionsSetup : IPostConfigureOptions<MessageSerializerOptions>
{
    public void PostConfigure(string? name, MessageSerializerOptions options) => RoundTripResolver.AddTo(options.Json);
}
