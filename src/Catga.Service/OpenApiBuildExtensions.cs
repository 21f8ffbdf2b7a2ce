using System.Reflection;

namespace Catga.Service;

/// <summary>Keeps Catga idle while the build starts the application to write its OpenAPI document.</summary>
/// <remarks>A build machine has no database, and if it does, the build must not run its work.</remarks>
internal static class OpenApiBuildExtensions
{
    private const string Tool = "GetDocument.Insider";

    /// <summary>Removes the hosted services that Catga has registered so far, if this process is that tool.</summary>
    internal static IServiceCollection IdleDuringBuild(this IServiceCollection services)
    {
        if (Assembly.GetEntryAssembly()?.GetName().Name != Tool)
            return services;

        foreach (ServiceDescriptor service in services.Where(IsWorkOfCatga).ToArray())
            services.Remove(service);
        return services;
    }

    private static bool IsWorkOfCatga(ServiceDescriptor service) =>
        !service.IsKeyedService
        && (service.ServiceType == typeof(IHostedService) || service.ServiceType == typeof(IStartupFilter))
        && CatgaPackages.Contain(service.ImplementationType ?? service.ImplementationFactory?.Method.DeclaringType);
}
