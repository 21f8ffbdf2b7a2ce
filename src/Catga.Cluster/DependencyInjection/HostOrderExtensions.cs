namespace Catga.Cluster.DependencyInjection;

internal static class HostOrderExtensions
{
    /// <summary>Makes the host start and stop its services one after the other, whatever its options say.</summary>
    /// <remarks>
    /// Otherwise, work would begin before the startup checks and the application's migrations have finished, and a
    /// stopping node would close its server while its work is still running.
    /// </remarks>
    internal static void KeepHostInOrder(this IServiceCollection services) => services.PostConfigure<HostOptions>(
        static host => (host.ServicesStartConcurrently, host.ServicesStopConcurrently) = (false, false));
}
