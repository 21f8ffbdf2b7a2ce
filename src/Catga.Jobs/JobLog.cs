using Microsoft.Extensions.Logging;

namespace Catga.Jobs;

/// <summary>Event ids 4500 to 4599.</summary>
internal static partial class JobLog
{
    [LoggerMessage(EventId = 4500, Level = LogLevel.Error,
        Message = "The scheduled command {Message} with the id {RunId} failed")]
    internal static partial void Failed(ILogger logger, Exception exception, string message, Guid runId);

    [LoggerMessage(EventId = 4501, Level = LogLevel.Warning,
        Message = "The job {Job} is stored, but this node does not run it: {Reason}. After an upgrade, remove the job "
            + "if it is not needed any more")]
    internal static partial void LeftAlone(ILogger logger, string job, string reason);

    [LoggerMessage(EventId = 4502, Level = LogLevel.Warning,
        Message = "This node stops leading, and cannot store how the last commands have ended. The next leader asks "
            + "for their answers again")]
    internal static partial void OutcomesNotStored(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4503, Level = LogLevel.Warning,
        Message = "Jobs and delayed commands are only in the memory of the leader. They are lost when it ends. To keep "
            + "them, use the replicated store or the application's database")]
    internal static partial void OnlyInMemory(ILogger logger);

    [LoggerMessage(EventId = 4504, Level = LogLevel.Error,
        Message = "The jobs cannot be read or written. The next attempt is in {Pause}")]
    internal static partial void StoreFailed(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4505, Level = LogLevel.Error,
        Message = "The jobs cannot be read or written. No run begins until {Count} running commands have ended")]
    internal static partial void WaitsForCommands(ILogger logger, Exception exception, int count);
}
