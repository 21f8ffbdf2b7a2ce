using Microsoft.Extensions.Http;

namespace Catga.Cluster.Engines;

/// <summary>Configures the HTTP clients with which engines elect the leader.</summary>
internal static class ElectionHttpClientExtensions
{
    /// <summary>Removes the resilience handlers that <c>ConfigureHttpClientDefaults</c> adds to all clients.</summary>
    /// <remarks>
    /// Those clients share one circuit breaker, so the outage of an unrelated service would stop the elections. Other
    /// default handlers stay, as do all handlers that the application adds to this client by name.
    /// </remarks>
    public static IHttpClientBuilder RemoveDefaultResilienceHandlers(this IHttpClientBuilder client)
    {
        client.Services.AddOptions<HttpClientFactoryOptions>(client.Name)
            .PostConfigure<IEnumerable<IConfigureOptions<HttpClientFactoryOptions>>>(static (options, setups) =>
            {
                // The actions of the defaults come first, and they are all that a client with an unknown name gets.
                HttpClientFactoryOptions defaults = new();
                foreach (IConfigureNamedOptions<HttpClientFactoryOptions> setup in
                    setups.OfType<IConfigureNamedOptions<HttpClientFactoryOptions>>())
                {
                    setup.Configure(nameof(ElectionHttpClientExtensions), defaults);
                }

                IList<Action<HttpMessageHandlerBuilder>> actions = options.HttpMessageHandlerBuilderActions;
                actions.Insert(Math.Min(defaults.HttpMessageHandlerBuilderActions.Count, actions.Count), Remove);
            });
        return client;
    }

    private static void Remove(HttpMessageHandlerBuilder builder)
    {
        foreach (DelegatingHandler handler in builder.AdditionalHandlers.Where(IsResilienceHandler).ToArray())
            builder.AdditionalHandlers.Remove(handler);
    }

    private static bool IsResilienceHandler(DelegatingHandler handler) => handler.GetType().FullName
        is "Microsoft.Extensions.Http.Resilience.ResilienceHandler"
        or "Microsoft.Extensions.Http.PolicyHttpMessageHandler";
}
