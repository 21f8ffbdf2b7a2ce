using Microsoft.AspNetCore.Hosting.Server;

namespace Catga.Cluster.Settings;

/// <summary>The folder in which a relative or default <c>Cluster:PersistentStatePath</c> starts.</summary>
/// <remarks>
/// A <c>WebApplicationFactory</c> has the content root of the service. Each such host gets a temporary folder instead,
/// so that a test neither sees nor changes the service's data.
/// </remarks>
internal sealed class StateRoot(IServiceCollection services, IHostEnvironment? environment) : IDisposable
{
    private readonly string? _temporary = services.Any(IsOfTestServer)
        ? Path.Combine(Path.GetTempPath(), $"catga-test-{Guid.NewGuid():N}")
        : null;

    public string Folder => _temporary ?? environment?.ContentRootPath ?? "";

    public void Dispose()
    {
        if (Directory.Exists(_temporary))
            Directory.Delete(_temporary, recursive: true);
    }

    private static bool IsOfTestServer(ServiceDescriptor service) => !service.IsKeyedService
        && (service.ServiceType == typeof(IServer) || service.ServiceType == typeof(IHostLifetime))
        && service.ImplementationType?.Assembly.GetName().Name is "Microsoft.AspNetCore.TestHost";
}
