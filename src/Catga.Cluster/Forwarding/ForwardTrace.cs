using System.Diagnostics;
using Catga.Cluster.Telemetry;

namespace Catga.Cluster.Forwarding;

/// <summary>Traces a forwarded command with one activity on the sender and one on the receiver.</summary>
internal static class ForwardTrace
{
    /// <summary>Starts the activity of a command.</summary>
    /// <param name="requestName">The registered name of the request.</param>
    /// <param name="kind">Client on the node that sends the command, server on the node that runs it.</param>
    /// <param name="cause">The activity of the sender; by default, the current activity.</param>
    /// <returns>Null when nobody listens.</returns>
    public static Activity? Start(string requestName, ActivityKind kind, ActivityContext cause = default) =>
        ClusterInstruments.Source.HasListeners()
            ? ClusterInstruments.Source.StartActivity(
                $"{ClusterTelemetry.ForwardActivity} {requestName}",
                kind,
                cause,
                [new(ClusterTelemetry.RequestName, requestName)])
            : null;

    /// <summary>Adds the outcome to the activity.</summary>
    /// <param name="activity">The activity; null when nobody listens.</param>
    /// <param name="answer">The response; null if the sender has stopped waiting for it.</param>
    public static void Complete(Activity? activity, ForwardedCommandResponse? answer)
    {
        if (activity is null)
            return;

        activity.SetTag(ClusterTelemetry.Outcome, NameOf(answer?.Outcome));
        if (answer is null or { Outcome: ForwardedOutcome.Succeeded })
            return;

        activity.SetStatus(ActivityStatusCode.Error, answer.Error?.Message);
        activity.SetTag(Catga.Telemetry.CatgaTelemetry.ErrorType, answer.Error?.Code ?? answer.Exception);
    }

    /// <summary>The name of an outcome in metrics and traces.</summary>
    public static string NameOf(ForwardedOutcome? outcome) => outcome switch
    {
        ForwardedOutcome.Succeeded => "answered",
        ForwardedOutcome.Failed => "failed",
        ForwardedOutcome.Unknown => "unknown",
        null => "cancelled",
        _ => "not_executed",
    };
}
