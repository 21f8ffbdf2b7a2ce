using Catga.Cluster.DependencyInjection;

namespace Catga.Cluster.DotNext;

/// <summary><see cref="DotNextByDefault"/> finds this class if the application references this package.</summary>
internal sealed class DefaultEngineRegistration : IEngineRegistration
{
    public void AddTo(IServiceCollection services) => services.AddDotNextEngine();
}
