namespace Catga.Dashboard;

/// <summary>Event IDs 5000 to 5099.</summary>
internal static partial class DashboardLog
{
    [LoggerMessage(EventId = 5000, Level = LogLevel.Warning,
        Message = "The dashboard rejected a request because the environment is {Environment} and it has no policy, "
            + "or needs only a login. To allow access, name a policy: "
            + "app.MapCatgaDashboard(...).RequireAuthorization(\"your policy\")")]
    internal static partial void IsClosed(ILogger logger, string environment);

    [LoggerMessage(EventId = 5001, Level = LogLevel.Information,
        Message = "The user {User} requested {Change} on the dashboard. Outcome: {Outcome}")]
    internal static partial void Changed(ILogger logger, string user, string change, string outcome);
}
