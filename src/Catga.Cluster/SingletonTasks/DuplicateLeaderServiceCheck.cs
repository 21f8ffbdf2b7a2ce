using Catga.Startup;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Reports a factory that is ignored, because an earlier one has the same service type and name.</summary>
/// <param name="Service">The type of the service.</param>
/// <param name="Name">The name of the instance; null if it has none.</param>
/// <param name="Factory">The factory of this registration.</param>
/// <param name="IsIgnored">Whether another factory runs instead.</param>
internal sealed record DuplicateLeaderServiceCheck(Type Service, string? Name, Delegate Factory, bool IsIgnored)
    : IStartupCheck
{
    /// <summary>Records a registration, and returns whether it is the first one with this type and name.</summary>
    internal static bool AddTo(IServiceCollection services, Type service, string? name, Delegate factory)
    {
        DuplicateLeaderServiceCheck[] earlier =
        [
            .. services.Where(each => each.ServiceType == typeof(IStartupCheck))
                .Select(each => each.ImplementationInstance).OfType<DuplicateLeaderServiceCheck>()
                .Where(each => each.Service == service && each.Name == name),
        ];

        // One error covers all further registrations.
        if (earlier is [] || (earlier is [var first] && !first.Factory.Equals(factory)))
        {
            services.AddSingleton<IStartupCheck>(
                new DuplicateLeaderServiceCheck(service, name, factory, IsIgnored: earlier is not []));
        }

        return earlier is [];
    }

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (IsIgnored)
        {
            report.Add(
                WarningCode.DuplicateLeaderService,
                $"AddHostedServiceOnLeader was called with several factories for {Service.Name}, but only the first "
                + "would run. Remove a duplicate call, or name each service: AddHostedServiceOnLeader(name, factory).");
        }

        return default;
    }
}
