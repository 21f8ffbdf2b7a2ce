using Catga.Cluster.DependencyInjection;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.DotNext.Registration;

/// <summary>
/// Catga and DotNext both have a method named UseInMemoryConfigurationStorage, and this file imports both.
/// </summary>
public sealed class ExtensionMethodAmbiguityTests
{
    [Fact]
    public void A_call_without_arguments_reaches_the_method_of_DotNext()
    {
        IServiceCollection services = new ServiceCollection();

        services.UseInMemoryConfigurationStorage().JoinCluster("http://localhost:5000", []);

        Assert.Contains(services, service => service.ServiceType == typeof(IClusterConfigurationStorage<UriEndPoint>));
    }
}
