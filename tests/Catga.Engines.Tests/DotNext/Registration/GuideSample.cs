using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using Microsoft.AspNetCore.Builder;

namespace Catga.Engines.Tests.DotNext.Registration;

/// <summary>The code that the guide to engines shows. <c>SampleTests</c> compares it with the page.</summary>
internal static class GuideSample
{
    internal static void UseExistingCluster(WebApplicationBuilder builder)
    {
        builder.JoinCluster("node");             // your existing call
        builder.Services.UseDotNextCluster();
        builder.Services.AddCatgaCluster();
    }
}
