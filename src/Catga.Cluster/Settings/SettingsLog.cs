namespace Catga.Cluster.Settings;

/// <summary>Event IDs 3900 to 3999.</summary>
internal static partial class SettingsLog
{
    [LoggerMessage(EventId = 3910, Level = LogLevel.Information,
        Message = "Cluster:HeartbeatInterval ({Configured:0.#} ms) exceeds a third of the election timeout. This node "
            + "uses an election timeout of {Timeout:0.#} ms and a heartbeat interval of {Interval:0.#} ms")]
    internal static partial void HeartbeatShortened(ILogger logger, double configured, double timeout, double interval);

    [LoggerMessage(EventId = 3911, Level = LogLevel.Information,
        Message = "The leader election engine ignores or rejects these settings and methods: {Features}. "
            + "docs/reference/engines.md compares the engines")]
    internal static partial void UnsupportedByEngine(ILogger logger, string features);

    // The whitespace is not trimmed, because all nodes of a running cluster may have it in their secret.
    [LoggerMessage(EventId = 3901, Level = LogLevel.Warning,
        Message = "CATGA3901: Cluster:Secret ends with a space or a line break. This node rejects nodes whose secret "
            + "lacks it")]
    internal static partial void SecretEndsWithBlank(ILogger logger);
}
