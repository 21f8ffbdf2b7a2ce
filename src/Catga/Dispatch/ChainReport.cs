using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Dispatch;

/// <summary>Logs each message's complete chain at host startup, including behaviors added at run time.</summary>
internal sealed class ChainReport(MediatorRoot root, ILogger<ChainReport>? logger = null) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (logger is null || !logger.IsEnabled(LogLevel.Debug))
            return Task.CompletedTask;

        foreach (BoundRoute bound in root.BindAll())
        {
            string chain = Describe(bound);
            DispatchLog.Chain(logger, bound.Route.MessageName, chain);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Describes a chain in one line: <c>Audit(-10, Assembly) → Retry(0, RunTime) → Handler</c>.</summary>
    internal static string Describe(BoundRoute bound)
    {
        if (bound.Route is not HandlerRoute route)
            return string.Join(", ", bound.Subscriptions.Select(NameOf));

        IEnumerable<string> behaviors = bound.Behaviors
            .Select(part => FormattableString.Invariant($"{PlainName(part.Type)}({part.Order}, {part.Source})"));
        string handler = bound.ReplacementHandler is { IsInterface: true }
            ? "a handler registered by hand"
            : PlainName(bound.ReplacementHandler ?? route.Handler.Type);
        return string.Join(" → ", behaviors.Append(handler));
    }

    private static string NameOf(NotificationSubscription subscription) =>
        PlainName(subscription.Handler?.Type ?? subscription.HandlerService);

    private static string PlainName(Type type) => type.Name.Split('`')[0];
}
