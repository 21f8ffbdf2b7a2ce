using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Catga.Startup;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Stops startup if a service that only the leader creates lacks a dependency.</summary>
internal sealed class LeaderServiceDependencyCheck(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type service,
    IServiceProvider services) : IStartupCheck
{
    private readonly ConstructorInfo[] _constructors = service.GetConstructors();

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (services.GetService<IServiceProviderIsService>() is not { } container)
            return default;

        ParameterInfo?[] missing = Array.ConvertAll(_constructors, each => Array.Find(each.GetParameters(), IsMissing));
        if (missing is [{ } first, ..] && missing.All(parameter => parameter is not null))
        {
            report.Refuse(
                $"{first.Member.DeclaringType!.Name} is registered with AddHostedServiceOnLeader, but its dependency "
                + $"{first.ParameterType} is not registered.");
        }

        return default;

        bool IsMissing(ParameterInfo parameter) => !parameter.HasDefaultValue
            && !parameter.IsDefined(typeof(FromKeyedServicesAttribute), inherit: false)
            && !container.IsService(parameter.ParameterType);
    }
}
