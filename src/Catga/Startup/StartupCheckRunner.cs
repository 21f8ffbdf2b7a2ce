using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Startup;

/// <summary>Runs all checks when the host starts, and then logs what this process does.</summary>
/// <remarks>It is registered with the mediator, so it starts before the other services of Catga.</remarks>
internal sealed class StartupCheckRunner(
    IEnumerable<IStartupCheck> checks,
    IEnumerable<ProcessPart> parts,
    IServiceProvider services,
    OneCallServiceRegistration? setup = null,
    IConfiguration? configuration = null,
    ILogger<StartupCheckRunner>? logger = null) : IHostedService
{
    private readonly ProcessPart[] _parts = [.. parts];
    private readonly ILogger _logger = logger ?? NullLogger<StartupCheckRunner>.Instance;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        StartupReport report = new(_parts, setup);
        foreach (IStartupCheck check in checks)
            await check.CheckAsync(report, cancellationToken).ConfigureAwait(false);

        WarningFilter filter = new(services);
        filter.CheckLists(report);
        foreach ((WarningCode code, string text) in report.Findings)
        {
            if (filter.IsError(code))
                report.Refuse(WarningFilter.AsError(code, WarningFilter.Format(code, text)));
            else
                filter.Warn(_logger, code, text);
        }

        if (report.Refusals.Count > 0)
            throw new InvalidOperationException(string.Join(Environment.NewLine, report.Refusals));

        if (configuration?["DOTNET_WATCH"] == "1")
            StartupLog.IsWatched(_logger);
        if (_parts.Length > 0 && _logger.IsEnabled(LogLevel.Information))
        {
            string lines = string.Concat(Enum.GetValues<ProcessPartKind>().Select(Describe));
            StartupLog.Parts(_logger, lines);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private string Describe(ProcessPartKind kind)
    {
        ProcessPart? part = _parts.LastOrDefault(each => each.Kind == kind);
        return $"{Environment.NewLine}  {kind}: {part?.Describe(services) ?? "none"}";
    }
}

/// <summary>Event IDs 1400 to 1499.</summary>
internal static partial class StartupLog
{
    [LoggerMessage(EventId = 1400, Level = LogLevel.Information, Message = "Catga runs with these parts:{Parts}")]
    internal static partial void Parts(ILogger logger, string parts);

    /// <summary>Only <see cref="WarningFilter"/> calls this method, so that each warning has a code.</summary>
    [LoggerMessage(EventId = 1401, Level = LogLevel.Warning, Message = "{Problem}")]
    internal static partial void Problem(ILogger logger, string problem);

    [LoggerMessage(EventId = 1403, Level = LogLevel.Information,
        Message = "Hot reload does not detect new handlers. After you add one, press Ctrl+R to restart")]
    internal static partial void IsWatched(ILogger logger);
}
