using Catga.Cluster;
using Catga.Cluster.Operations;

namespace Catga.Dashboard;

/// <summary>The services of the application, and those that the page needs and only a cluster would register.</summary>
internal sealed class DashboardServices(IServiceProvider application) : IServiceProvider
{
    private readonly object[] _ownServices = [TimeProvider.System, new NodeReports(), new CommandScope()];

    // The container would report that the services of this class are not registered.
    public object? GetService(Type serviceType) =>
        serviceType == typeof(IServiceProviderIsService) ? null
        : serviceType == typeof(IServiceProvider) ? this
        : application.GetService(serviceType) ?? Array.Find(_ownServices, serviceType.IsInstanceOfType);
}
