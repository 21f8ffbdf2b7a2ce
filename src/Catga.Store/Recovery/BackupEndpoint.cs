using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Microsoft.AspNetCore.Http.Features;

namespace Catga.Store.Recovery;

/// <summary>Sends a backup to callers that know the cluster's secret. The node writes one backup at a time.</summary>
internal sealed class BackupEndpoint(
    IReplicatedStore store, string? secret, AuthenticationFailureTracker failedCallers, ILogger<BackupEndpoint> logger,
    string? secondarySecret = null)
{
    internal const string Path = "/.catga/backup";

    private readonly RequestSigner _signer = new(secret, secondarySecret: secondarySecret);
    private int _runningCount;

    public async Task InvokeAsync(HttpContext context)
    {
        string? reason = _signer.Check(context, out SignedRequest? request);
        if (reason is null && request!.Recipient != _signer.Number)
        {
            // The caller does not know this process's ID yet, so the response contains it.
            _signer.RefuseRecipient(context, request);
            return;
        }

        reason ??= _signer.IsNew(request!) ? null : "it was received before";
        if (reason is not null)
        {
            if (failedCallers.Refuse(context) is { } caller)
                BackupLog.Refused(logger, caller, reason);
            return;
        }

        try
        {
            if (Interlocked.Increment(ref _runningCount) > 1)
                await SendErrorAsync(context, "The node is already writing another backup.").ConfigureAwait(false);
            else
                await SendBackupAsync(context).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _runningCount);
        }
    }

    private async Task SendBackupAsync(HttpContext context)
    {
        // The store writes synchronously, but on a dedicated thread.
        if (context.Features.Get<IHttpBodyControlFeature>() is { } control)
            control.AllowSynchronousIO = true;
        context.Response.ContentType = "application/octet-stream";
        CatgaResult<long> written =
            await store.BackUpAsync(context.Response.Body, context.RequestAborted).ConfigureAwait(false);
        if (written.IsSuccess)
            BackupLog.Sent(logger, written.Value);
        else
            await SendErrorAsync(context, written.Error.Message).ConfigureAwait(false);
    }

    private static Task SendErrorAsync(HttpContext context, string message)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(message, context.RequestAborted);
    }
}
