namespace Catga.Jobs;

/// <summary>The error codes that explain why a run has no result, or was not enqueued.</summary>
public static class RunErrorCodes
{
    /// <summary>The run is waiting or running.</summary>
    public const string Pending = "catga.run_pending";

    /// <summary>The run does not exist, or has expired.</summary>
    public const string NotFound = "catga.run_not_found";

    /// <summary>The run was canceled, stopped or skipped.</summary>
    public const string Stopped = "catga.run_stopped";

    /// <summary>Nothing was enqueued, because the ID belongs to a failed run.</summary>
    public const string IdOfFailedRun = "catga.id_of_failed_run";

    /// <summary>The run succeeded, but its response was not stored. The message gives the reason.</summary>
    public const string ResultNotKept = "catga.result_not_kept";
}
