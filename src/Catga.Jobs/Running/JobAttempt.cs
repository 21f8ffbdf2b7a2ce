using System.Text;
using Catga.Cluster;
using Catga.Cluster.Commands;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Running;

/// <summary>Sends the command of a run to its handler.</summary>
/// <remarks>
/// The command has an id that is the same for every repetition of the attempt. A transaction records the answer under
/// this id, so that a repetition finds it and changes nothing.
/// </remarks>
internal sealed class JobAttempt(
    CommandTargets targets, CommandExecutor executor, MessageSerializer serializer, ILogger<JobAttempt> logger)
{
    /// <summary>Makes one attempt.</summary>
    /// <param name="run">The run, as it was stored when the attempt began.</param>
    /// <param name="leadership">The leadership under which this node runs jobs; null if there is no cluster.</param>
    /// <param name="cancellationToken">Cancelled when this node stops running jobs.</param>
    /// <returns>How the attempt ended.</returns>
    internal async Task<AttemptOutcome> RunAsync(
        JobRun run, LeadershipTerm? leadership, CancellationToken cancellationToken)
    {
        if (targets.Find(run.Message) is not { } target)
            return new(run, AttemptEnd.Failed, CatgaError.NotFound($"handler for {run.Message}").ToString());

        byte[] content = Encoding.UTF8.GetBytes(run.Content);
        CommandContext context = new()
        {
            CommandId = RunIds.OfCommand(run),
            Timeout = Timeout.InfiniteTimeSpan,
            Origin = run.Job.Length > 0 ? $"job {run.Job}" : "delayed command",
        };
        CommandOutcome<object?> outcome = await executor.ExecuteAsync(
            new(target, context, content)
            {
                Leadership = leadership, RecordedSince = run.CommitIndex, MayHaveRun = run.Starts - run.Failures > 1,
            },
            (services, token) => target.SendAsync(services, serializer.Deserialize(content, target.Type), token),
            cancellationToken).ConfigureAwait(false);
        if (outcome.Exception is { } failure)
            JobLog.Failed(logger, failure, run.Message, run.Id);
        return (outcome.End, outcome.Result.Error) switch
        {
            (_, null) => new(run, AttemptEnd.Succeeded),
            (CommandEnd.Threw, { } error) => new(run, AttemptEnd.Failed, error.Message),
            _ when cancellationToken.IsCancellationRequested || leadership?.Ending.IsCancellationRequested == true =>
                new(run, AttemptEnd.Interrupted),
            (CommandEnd.Answered, { } error) => new(run, AttemptEnd.Failed, error.ToString()),
            (_, { } error) => new(run, AttemptEnd.Unknown, error.ToString()),
        };
    }
}

/// <summary>How an attempt ended.</summary>
/// <param name="Run">The run, as it was stored when the attempt began.</param>
/// <param name="End">How it ended.</param>
/// <param name="Error">The reason; null after a success or an interruption.</param>
internal sealed record AttemptOutcome(JobRun Run, AttemptEnd End, string? Error = null);

/// <summary>The ways in which an attempt can end.</summary>
internal enum AttemptEnd
{
    /// <summary>The handler has returned a success.</summary>
    Succeeded,

    /// <summary>The handler has returned an error, or has thrown an exception.</summary>
    Failed,

    /// <summary>The command may have taken effect. It can only be repeated with the same id.</summary>
    Unknown,

    /// <summary>This node has stopped leading, so that the next leader has to repeat the attempt.</summary>
    Interrupted,
}
