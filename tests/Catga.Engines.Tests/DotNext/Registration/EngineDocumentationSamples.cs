using System.Net;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using DotNext.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.DotNext.Registration;

/// <summary>The code that the pages about engines show. <c>CodeSampleSourceTests</c> compares it with them.</summary>
internal static class EngineDocumentationSamples
{
    internal static void CreateCluster(WebApplicationBuilder builder)
    {
        builder.Services.AddDotNextEngine();
        builder.Services.AddCatgaCluster();
    }

    internal static void UseExistingCluster(WebApplicationBuilder builder)
    {
        builder.JoinCluster("node");             // your existing call
        builder.Services.UseDotNextCluster();
        builder.Services.AddCatgaCluster();
    }

    internal static void UseTcp(
        WebApplicationBuilder builder, IClusterConfigurationStorage<EndPoint> members, IPersistentState log)
    {
        RaftCluster.TcpConfiguration node = new(new IPEndPoint(IPAddress.Loopback, 3262))
        {
            ConfigurationStorage = members,
            ColdStart = false,
            Metadata = { ["catga-endpoint"] = "http://localhost:5000" },
        };
        builder.Services.AddSingleton(node);
        builder.Services.AddSingleton(new RaftCluster(node) { AuditTrail = log });
        builder.Services.UseDotNextCluster();
    }

    internal static void RemoveFailedMembers(WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<Func<TimeSpan, IRaftClusterMember, IFailureDetector>>(
            (estimate, _) => new PhiAccrualFailureDetector(estimate) { AcceptableHeartbeatPause = TimeSpan.FromSeconds(30) });
    }
}
