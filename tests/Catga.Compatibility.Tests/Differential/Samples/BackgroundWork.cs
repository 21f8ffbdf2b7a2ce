/// <summary>Keeps the relay, the workers, and the cleanup from changing the tables during a scenario.</summary>
static class BackgroundWork
{
    /// <summary>Removes the hosted services of the store and the jobs. Elections still run.</summary>
    public static void Disable(IServiceCollection services)
    {
        foreach (ServiceDescriptor service in services.Where(ChangesTables).ToArray())
            services.Remove(service);
    }

    private static bool ChangesTables(ServiceDescriptor service) =>
        service.ServiceType == typeof(IHostedService)
        && (service.ImplementationType ?? service.ImplementationFactory?.Method.DeclaringType)?.Assembly.GetName().Name
            is "Catga.EntityFrameworkCore" or "Catga.Jobs";
}
