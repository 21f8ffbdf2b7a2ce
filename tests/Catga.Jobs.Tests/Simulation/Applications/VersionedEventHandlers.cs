using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

/// <summary>The handlers of the event in each release.</summary>
internal static class VersionedEventHandlers
{
    /// <summary>The update adds Index, renames Invoice, and removes Legacy. Only the worker has Archive and Report.</summary>
    internal static string[] Of(Release release) =>
        ["Invoice", release.IsUpdated ? "Index" : "Legacy", .. release.IsWorker ? ["Archive", "Report"] : (string[])[]];

    internal static IServiceCollection AddListeners(this IServiceCollection services, Release release)
    {
        if (release.IsWorker)
            services.AddListener<Archive>().AddListener<Report>();
        return release.IsUpdated
            ? services.AddListener<Index>().AddListener<Bill>()
            : services.AddListener<Legacy>().AddListener<Invoice>();
    }

    private static IServiceCollection AddListener<TListener>(this IServiceCollection services)
        where TListener : Listener =>
        services.AddNotificationHandler<Noted, TListener>().AddNotificationHandler<Amended, TListener>();

    [HandlerName("Invoice")]
    private sealed class Invoice(HandlerScriptRunner script) : Listener(script, "Invoice");

    [HandlerName("Bill", FormerNames = ["Invoice"])]
    [Background(FirstPauseSeconds = 1)]
    private sealed class Bill(HandlerScriptRunner script) : Listener(script, "Invoice");

    [HandlerName("Legacy")]
    private sealed class Legacy(HandlerScriptRunner script) : Listener(script, "Legacy");

    [HandlerName("Index")]
    private sealed class Index(HandlerScriptRunner script) : Listener(script, "Index");

    [HandlerName("Archive")]
    private sealed class Archive(HandlerScriptRunner script) : Listener(script, "Archive");

    [HandlerName("Report")]
    [Background(Queue = "reports", FirstPauseSeconds = 1)]
    private sealed class Report(HandlerScriptRunner script) : Listener(script, "Report");

    private abstract class Listener(HandlerScriptRunner script, string name) : INotificationHandler<Noted>, INotificationHandler<Amended>
    {
        public ValueTask HandleAsync(Amended notification, CancellationToken cancellationToken) =>
            HandleAsync(new Noted(notification.Number), cancellationToken);

        public async ValueTask HandleAsync(Noted notification, CancellationToken cancellationToken) =>
            _ = await script.RunAsync(name, notification.Number, cancellationToken);
    }
}

[MessageName("noted")]
internal sealed record Noted(int Number) : INotification;

/// <summary>A second event type, which shares its ordering keys with the first one.</summary>
[MessageName("amended")]
internal sealed record Amended(int Number) : INotification;
