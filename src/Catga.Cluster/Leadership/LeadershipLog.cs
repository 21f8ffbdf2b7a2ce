namespace Catga.Cluster.Leadership;

/// <summary>Event IDs 3100 to 3199.</summary>
internal static partial class LeadershipLog
{
    private const string Remedy = "Either the machine lacks CPU time, or code blocks thread pool threads. If the "
        + "CPU has time left, set MaxDegreeOfParallelism for Parallel.ForEach, or await calls instead of blocking";

    [LoggerMessage(EventId = 3101, Level = LogLevel.Information,
        Message = "This node is handing leadership over to {Target}")]
    internal static partial void HandingOver(ILogger logger, string target);

    [LoggerMessage(EventId = 3102, Level = LogLevel.Warning,
        Message = "The leader's commands or tasks are still running after {Longest}. This node is handing leadership "
            + "over anyway")]
    internal static partial void WorkGoesOn(ILogger logger, TimeSpan longest);

    [LoggerMessage(EventId = 3103, Level = LogLevel.Information,
        Message = "This node is shutting down and could not hand leadership over: {Reason}")]
    internal static partial void StopsAsLeader(ILogger logger, string reason);

    [LoggerMessage(EventId = 3104, Level = LogLevel.Warning,
        Message = "This node is giving up its leadership, because {Cause}")]
    internal static partial void CannotWork(ILogger logger, string cause);

    [LoggerMessage(EventId = 3105, Level = LogLevel.Information,
        Message = "This node could not give up its leadership: {Reason}")]
    internal static partial void StaysLeader(ILogger logger, string reason);

    [LoggerMessage(EventId = 3110, Level = LogLevel.Warning,
        Message = "The thread pool is starved: work has waited for {Delay}, and all {Threads} threads are busy. "
            + "Commands and requests are also delayed. " + Remedy)]
    internal static partial void PoolIsStarved(ILogger logger, TimeSpan delay, int threads);

    [LoggerMessage(EventId = 3111, Level = LogLevel.Warning,
        Message = "This node lost {Loss} while its thread pool was starved. " + Remedy)]
    internal static partial void LostWhileStarved(ILogger logger, string loss);
}
