namespace Catga.Dashboard;

/// <summary>Event ids 5000 to 5099.</summary>
internal static partial class DashboardLog
{
    [LoggerMessage(EventId = 5000, Level = LogLevel.Warning,
        Message = "The dashboard has refused a request, because the environment is {Environment} and nobody may see it "
            + "yet. To open it, set a policy: app.MapCatgaDashboard(...).RequireAuthorization(\"your policy\")")]
    internal static partial void IsClosed(ILogger logger, string environment);

    [LoggerMessage(EventId = 5001, Level = LogLevel.Information,
        Message = "The user {User} has requested {Change} on the dashboard. Outcome: {Outcome}")]
    internal static partial void Changed(ILogger logger, string user, string change, string outcome);

    [LoggerMessage(EventId = 5002, Level = LogLevel.Warning,
        Message = "Any logged-in user can read, retry, stop and discard work on the dashboard, because its policy asks "
            + "only for a login. Require a role or a claim with RequireAuthorization(\"your policy\"), or only for "
            + "the buttons with RequireAuthorizationForChanges(\"your policy\")")]
    internal static partial void AnyUserMayChange(ILogger logger);

    [LoggerMessage(EventId = 5003, Level = LogLevel.Warning,
        Message = "The authorization policy of the dashboard cannot be read at the start, so Catga has not checked who "
            + "may change work")]
    internal static partial void PolicyNotChecked(ILogger logger, Exception failure);
}
