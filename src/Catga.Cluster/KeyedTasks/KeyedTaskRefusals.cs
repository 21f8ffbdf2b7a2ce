using Catga.Cluster.Forwarding;
using Catga.Startup;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Creates the responses of a node that holds a key, but accepts no commands for it.</summary>
internal static class KeyedTaskRefusals
{
    public static ForwardedCommandResponse Paused(KeyFence key, KeyedTaskServices shared)
    {
        bool waits = !shared.Options.RejectsCommandsWhilePaused;
        if (waits)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.CommandWaitsForPausedKey,
                $"A command for a paused key of {key.Task} waits until the key is resumed, or until "
                + "Cluster:Forwarding:Timeout has passed. To make such commands fail immediately, set "
                + "Cluster:Tasks:RejectsCommandsWhilePaused to true.");
        }

        return ForwardedCommandResponse.NotExecuted(
            ClusterErrors.NoOwner($"An operator has paused the key '{LogSafeText.Escape(key.Key)}' of {key.Task}."),
            mayRetry: waits);
    }

    public static ForwardedCommandResponse Loading(KeyFence key) => ForwardedCommandResponse.NotExecuted(
        ClusterErrors.NoOwner($"{key.Task} is still loading the state of the key '{LogSafeText.Escape(key.Key)}'."),
        mayRetry: true);
}
