using Catga.Cluster.DotNext;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.Harness;

/// <summary>An application's own DotNext cluster over HTTP, with a cold start.</summary>
internal sealed class ApplicationOwnedDotNextHttpCluster : IStartupFilter
{
    public static void Register(IServiceCollection services)
    {
        services.UseConsensusOnlyLog().UseInMemoryConfigurationStorage()
            .ConfigureLocalNode(static node => (node.LowerElectionTimeout, node.UpperElectionTimeout) = (1000, 2000));
        services.AddOptions<HttpClusterMemberConfiguration>()
            .Configure<IConfiguration>(static (node, settings) => node.PublicEndPoint = new Uri(settings["urls"]!));
        services.AddSingleton<IStartupFilter, ApplicationOwnedDotNextHttpCluster>().UseDotNextCluster();
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
        next(application.UseConsensusProtocolHandler());
}
