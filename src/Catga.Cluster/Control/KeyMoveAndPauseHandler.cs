using Catga.Background;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;

namespace Catga.Cluster.Control;

/// <summary>Applies an operator's move, pause and resume commands to the keys of this node.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class KeyMoveAndPauseHandler(
    DrainedNodes drained, ILogger<KeyMoveAndPauseHandler> logger, KeyedTaskHost? host = null)
    : IRequestHandler<ClaimKey>, IRequestHandler<PauseKey>, IDisposable
{
    private readonly SemaphoreSlim _pauseLock = new(1);

    public ValueTask<CatgaResult<Unit>> HandleAsync(ClaimKey request, CancellationToken cancellationToken)
    {
        if (request.IsClaimed && drained.IncludesSelf)
            return new(CatgaError.Conflict("The node is drained, so it takes no keys. Resume it first."));
        if (Find(request.Task) is not { } task || (request.IsClaimed && task.Keys?.Contains(request.Key) != true))
            return new(CatgaError.NotFound($"{Describe(request.Task, request.Key)} on that node"));

        if (request.IsClaimed)
            task.Hints.RequestMove(request.Key);
        else
            task.Hints.WithdrawMove(request.Key);
        host!.Wake();
        return new(CatgaResult.Success());
    }

    // The change must not stop halfway if its caller disconnects, or inherit the context of the caller.
    public async ValueTask<CatgaResult<Unit>> HandleAsync(PauseKey request, CancellationToken cancellationToken)
    {
        if (Find(request.Task)?.Runs.FirstOrDefault(runner => runner.Key == request.Key)
            is not { TimeSinceCancel: null } runner)
        {
            return CatgaError.Unavailable("The key is moving to another node. Try again.");
        }

        Task<CatgaError?> change;
        using (ExecutionContext.SuppressFlow())
            change = Task.Run(() => ChangeAsync(request, runner, host!.SharedServices), cancellationToken);
        return await change.WaitAsync(cancellationToken).ConfigureAwait(false) is { } error ? error : Unit.Value;
    }

    public void Dispose() => _pauseLock.Dispose();

    internal static string Describe(string task, string key) =>
        $"key '{LogSafeText.Escape(key)}' of the task '{LogSafeText.Escape(task)}'";

    private static async Task<CatgaError?> PauseAsync(KeyedTaskRunner runner, KeyFence paused, KeyedTaskServices shared)
    {
        // The task ends first, so that the store accepts what it saves when it is canceled.
        await runner.PauseAsync().WaitAsync(shared.TimeToLive / 2, shared.Clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        using TimeLimit limit = new(shared.TimeToLive, shared.Clock, CancellationToken.None);
        return shared.Fences is { } fences ? await fences.RaiseAsync(paused, limit.Token).ConfigureAwait(false) : null;
    }

    private KeyedTaskCoordinator? Find(string name) => host?.Tasks.FirstOrDefault(task => task.Definition.Name == name);

    private async Task<CatgaError?> ChangeAsync(PauseKey request, KeyedTaskRunner runner, KeyedTaskServices shared)
    {
        KeyFence paused = new(request.Task, request.Key, KeyFence.PausedToken);
        string key = LogSafeText.Escape(request.Key);
        if (!request.IsPaused && runner.WaitsForFence)
        {
            // A node that has just taken the key learns of a pause only from the store's response.
            await runner.Started.WaitAsync(shared.TimeToLive / 2, shared.Clock)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (runner.WaitsForFence)
                return CatgaError.Unavailable("The key's node is waiting for the store. Try again.");
        }

        bool staysPaused = false;
        await _pauseLock.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            if (request.IsPaused && await PauseAsync(runner, paused, shared).ConfigureAwait(false) is { } refusal)
                return refusal;
            if (!request.IsPaused && runner.IsPaused && shared.Fences is { } fences)
            {
                using TimeLimit limit = new(shared.TimeToLive, shared.Clock, CancellationToken.None);
                await fences.RemoveAsync(paused, limit.Token).ConfigureAwait(false);
            }

            staysPaused = request.IsPaused;
            ControlLog.KeyChanged(logger, key, request.Task, request.IsPaused ? "paused" : "resumed");
            if (request.IsPaused && shared.Fences is null)
                ControlLog.PauseIsNotStored(logger, key, request.Task);
            return null;
        }
        finally
        {
            // After a failure, the store decides: the run pauses itself again if the store has the pause.
            if (!staysPaused)
                runner.Resume();
            _pauseLock.Release();
            host!.Wake();
        }
    }
}
