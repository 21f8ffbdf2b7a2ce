namespace Catga.Simulation.Tests.Applications;

/// <summary>The handlers of the event in each release.</summary>
internal static class Listeners
{
    internal static string[] Of(Release release) => ["Audit", "Invoice"];

    internal static IServiceCollection AddListeners(this IServiceCollection services, Release release) =>
        services.AddNotificationHandler<Noted, Audit>().AddNotificationHandler<Noted, Invoice>();

    [HandlerName("Audit")]
    private sealed class Audit(Script script) : Listener(script, "Audit");

    [HandlerName("Invoice")]
    private sealed class Invoice(Script script) : Listener(script, "Invoice");

    private abstract class Listener(Script script, string name) : INotificationHandler<Noted>
    {
        public async ValueTask HandleAsync(Noted notification, CancellationToken cancellationToken) =>
            _ = await script.RunAsync(name, notification.Number, cancellationToken);
    }
}

[MessageName("noted")]
internal sealed record Noted(int Number) : INotification;
