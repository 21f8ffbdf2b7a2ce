namespace Catga.Cluster.Leadership;

/// <summary>Event ids 3100 to 3199.</summary>
internal static partial class LeadershipLog
{
    private const string Remedy = "Look for code that blocks threads of the pool. Give Parallel.ForEach a "
        + "MaxDegreeOfParallelism, or await the calls that block";

    [LoggerMessage(EventId = 3101, Level = LogLevel.Information,
        Message = "This node hands leadership over to {Target}")]
    internal static partial void HandingOver(ILogger logger, string target);

    [LoggerMessage(EventId = 3102, Level = LogLevel.Warning,
        Message = "Commands or tasks of the leader still run after {Longest}. Leadership is handed over anyway")]
    internal static partial void WorkGoesOn(ILogger logger, TimeSpan longest);

    [LoggerMessage(EventId = 3103, Level = LogLevel.Information,
        Message = "This node stops and could not hand leadership over: {Reason}")]
    internal static partial void StopsAsLeader(ILogger logger, string reason);

    [LoggerMessage(EventId = 3110, Level = LogLevel.Warning,
        Message = "The thread pool is starved: work has waited for {Delay}, and all {Threads} threads are busy. "
            + "Commands and requests wait too. " + Remedy)]
    internal static partial void PoolIsStarved(ILogger logger, TimeSpan delay, int threads);

    [LoggerMessage(EventId = 3111, Level = LogLevel.Warning,
        Message = "This node has lost {Loss} while its thread pool was starved. " + Remedy)]
    internal static partial void LostWhileStarved(ILogger logger, string loss);
}
