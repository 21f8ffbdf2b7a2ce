using Catga.Cluster;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Startup;

namespace Catga.Jobs.Operating;

/// <summary>Waits for the results of runs.</summary>
internal sealed class RunResultWaiter(
    RunResultSerializer results, RunCompletionPoller poller, CurrentRun current, RuntimeWarnings runtimeWarnings)
{
    internal CatgaResult<TResponse> Read<TResponse>(CatgaResult<IReadOnlyList<RunOutcome>> found) =>
        found.IsSuccess ? results.Read<TResponse>(found.Value[0]) : found.Error;

    /// <summary>Repeats a read until the run has ended. The wait survives a change of leader.</summary>
    internal async ValueTask<CatgaResult<TResponse>> WaitAsync<TResponse>(
        Guid id, Func<ValueTask<CatgaResult<IReadOnlyList<RunOutcome>>>> read, CancellationToken cancellationToken)
    {
        while (true)
        {
            CatgaResult<IReadOnlyList<RunOutcome>> found = await read().ConfigureAwait(false);
            if (found.IsSuccess ? found.Value[0].HasEnded : !IsFailover(found.Error))
                return Read<TResponse>(found);

            if (found.IsSuccess && current.Run is { Queue: { } queue } own && found.Value[0].Queue == queue)
            {
                runtimeWarnings.Warn(
                    WarningCode.WaitsInOwnQueue,
                    $"The handler of {own.Message} waits for another run in its own queue, {queue}. If such handlers "
                    + "reach the concurrency limit, they wait forever. Give the other command a separate queue.");
            }

            await poller.WaitAsync(found.IsSuccess ? found.Value[0].Id : id, cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool IsFailover(CatgaError error) =>
        error.Code is ClusterErrorCodes.NoLeader or ClusterErrorCodes.NotLeader or ClusterErrorCodes.OutcomeUnknown;
}
