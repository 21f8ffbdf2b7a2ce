using System.Net.Security;
using Catga.Cluster.Engines;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Transport;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using Microsoft.Extensions.Http;

namespace Catga.Cluster.DotNext;

/// <summary>Registers the HTTP client with which DotNext calls the other nodes.</summary>
internal static class PeerClientRegistration
{
    public static void AddPeerClient(this IServiceCollection services)
    {
        services.AddSingleton<PeerSignatureService>();
        services.AddSingleton<PeerFailures>();
        services.AddCampaignGate();
        services.AddHttpClient(PeerSigner.ClientName)
            .UseSocketsHttpHandler(static (handler, provider) => handler.ConnectTimeout = TimeSpan.FromMilliseconds(
                double.Max(NodeOf(provider).LowerElectionTimeout, NodeOf(provider).RpcTimeout.TotalMilliseconds)))
            .UseSocketsHttpHandler(static (handler, provider) =>
                handler.ConnectCallback ??= provider.GetRequiredService<NodeConnector>().OpenStreamAsync)
            .RemoveDefaultResilienceHandlers()
            .ConfigureAdditionalHttpMessageHandlers(static (handlers, provider) =>
                handlers.Insert(0, new PeerFailureHandler(provider.GetRequiredService<PeerFailures>())))
            .AddHttpMessageHandler(
                static provider => new PeerSigner(provider.GetRequiredService<PeerSignatureService>()))
            .AddHttpMessageHandler(static provider => new VoteHandler(
                provider.GetRequiredService<CampaignGate>(),
                NodeOf(provider),
                limitsVotes: provider.GetService<DotNextClusterSetup>() is not null))
            .AddHttpMessageHandler(static () => new Http2FallbackHandler())
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan)
            .RemoveAllLoggers();

        // This action runs last, so it sees the certificates that the application has set on this client.
        services.PostConfigure<HttpClientFactoryOptions>(
            PeerSigner.ClientName, static options => options.HttpMessageHandlerBuilderActions.Add(AddCertificates));
    }

    private static void AddCertificates(HttpMessageHandlerBuilder builder)
    {
        if (builder.PrimaryHandler is not SocketsHttpHandler { SslOptions: var ssl })
            return;

        PeerTlsOptions tls = builder.Services.GetRequiredService<IOptions<RaftHostOptions>>().Value.Tls;
        SslClientAuthenticationOptions ofCluster = new();
        builder.Services.GetRequiredService<PeerCertificates>().ApplyTo(ofCluster);
        if (tls.ValidateServer is not null && ssl.CertificateChainPolicy is null)
            ssl.RemoteCertificateValidationCallback ??= ofCluster.RemoteCertificateValidationCallback;
        if ((tls.CertificateFile is not null || tls.ClientCertificate is not null)
            && ssl is { ClientCertificates: null or [], ClientCertificateContext: null })
        {
            ssl.LocalCertificateSelectionCallback ??= ofCluster.LocalCertificateSelectionCallback;
        }
    }

    private static HttpClusterMemberConfiguration NodeOf(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<HttpClusterMemberConfiguration>>().Value;
}
