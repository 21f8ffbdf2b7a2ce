using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using System.Threading.Channels;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.AspNetCore.Http.Features;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>
/// Receives commands from other nodes. A caller that does not authenticate as a node gets 401 and an empty body, and
/// its request body is not read.
/// </summary>
/// <remarks>
/// The request is a JSON array of <see cref="ForwardedCommand"/>. The response has a line for each command, in order of
/// completion: the line's signature, a space, and a <see cref="ForwardedCommandResponse"/> as JSON. Empty lines tell
/// the sender that the remaining commands are still running.
/// </remarks>
internal sealed class CommandEndpoint(
    IncomingCommandDispatcher dispatcher,
    RequestSigner signer,
    AuthenticationFailureTracker failedCallers,
    StoppingPeers stopping,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    TimeProvider clock,
    ILogger<CommandEndpoint> logger)
    : IStartupFilter
{
    public const string Path = "/.catga/commands";

    private static readonly TimeSpan ShortTime = TimeSpan.FromMilliseconds(20);

    // The extra 4 MiB allow for batched commands, and for the ids, users and traces beside their bodies.
    private readonly long _maxRequestBytes = long.Min(Array.MaxLength, (4L * 1024 * 1024) + int.Max(
        CommandSize.MaxJsonBytes(cluster.Value.Forwarding.MaxRequestBytes), messageOptions.Value.MaxPayloadBytes));

    private readonly TimeSpan _keepAliveInterval = cluster.Value.Forwarding.AttemptTimeout / 3;

    /// <summary>Adds the endpoint ahead of the application's middleware, especially authentication.</summary>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        if (cluster.Value.IsAlone)
        {
            next(application);
            return;
        }

        Uri local = cluster.Value.LocalAddress;
        if (local.Scheme == Uri.UriSchemeHttp && !local.IsLoopback)
        {
            ForwardingLog.Unencrypted(
                new WarningFilter(application.ApplicationServices).For(WarningCode.UnencryptedForwarding, logger),
                cluster.Value.LocalNodeEndpoint);
        }

        application.Use(following => context =>
            context.Request.Path.Equals(Path, StringComparison.Ordinal) ? InvokeAsync(context) : following(context));
        next(application);
    };

    public async Task InvokeAsync(HttpContext context)
    {
        string? reason = signer.Check(context, out SignedRequest? request);
        if (reason is null && request!.Recipient != signer.Number)
        {
            // The sender is stopping, is verifying an IP address, or does not know this process yet.
            bool isStopping = request.Recipient == RequestSigner.StopRecipient;
            if (isStopping)
                await stopping.DrainAsync(request.Sender).ConfigureAwait(false);
            if (isStopping || request.Recipient == RequestSigner.RecipientAt(cluster.Value.LocalAddress))
                signer.Refuse(context, request, StatusCodes.Status200OK);
            else
                signer.RefuseRecipient(context, request);
            return;
        }

        reason ??= signer.IsNew(request!) ? null : "it is a replay of an earlier request";
        if (reason is null && !(context.Request.ContentLength <= _maxRequestBytes))
        {
            signer.Refuse(context, request!, StatusCodes.Status413PayloadTooLarge);
            return;
        }

        byte[] body = reason is null ? await ReadBodyAsync(context).ConfigureAwait(false) : [];
        if (reason is null && !RequestSigner.MatchesDigest(request!, body))
            reason = "its body does not match its signature";
        if (reason is null)
            await AnswerAsync(context, body, request!).ConfigureAwait(false);
        else if (failedCallers.Refuse(context) is { } caller)
            ForwardingLog.Refused(logger, caller, reason);
    }

    private static async ValueTask<byte[]> ReadBodyAsync(HttpContext context)
    {
        long length = context.Request.ContentLength!.Value;
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = length;
        byte[] body = new byte[length];
        await context.Request.Body.ReadExactlyAsync(body, context.RequestAborted).ConfigureAwait(false);
        return body;
    }

    private async Task AnswerAsync(HttpContext context, byte[] body, SignedRequest request)
    {
        ForwardedCommand[] commands;
        try
        {
            commands = EnvelopeReader.ReadCommands(body);
        }
        catch (JsonException)
        {
            // The body is unreadable, so a node of another version sent it.
            signer.Refuse(context, request, StatusCodes.Status400BadRequest);
            return;
        }

        context.Response.ContentType = "text/plain; charset=utf-8";
        PipeWriter writer = context.Response.BodyWriter;
        KeepAlive? keepAlive = Array.Exists(commands, each => each.HasNoDeadline)
            ? new(writer, commands.Min(each => each.Timeout) / 3, _keepAliveInterval, clock)
            : null;
        if (commands is [var only])
        {
            Task<ForwardedCommandResponse> answer = RunAsync(only, 0, context.RequestAborted);
            await BeginAsync(writer, answer, commands, context.RequestAborted).ConfigureAwait(false);
            if (keepAlive is not null)
                await keepAlive.WaitAsync(answer, context.RequestAborted).ConfigureAwait(false);
            Write(writer, await answer.ConfigureAwait(false), request);
            return;
        }

        ChannelReader<ForwardedCommandResponse> answers = RunAll(commands, context.RequestAborted);
        Task first = answers.WaitToReadAsync(context.RequestAborted).AsTask();
        await BeginAsync(writer, first, commands, context.RequestAborted).ConfigureAwait(false);
        for (int left = commands.Length; left > 0; left--)
        {
            Task<ForwardedCommandResponse> next = answers.ReadAsync(context.RequestAborted).AsTask();
            if (keepAlive is not null)
                await keepAlive.WaitAsync(next, context.RequestAborted).ConfigureAwait(false);
            Write(writer, await next.ConfigureAwait(false), request);

            // Flush now if no other response is ready, so that a slow command does not block a fast one.
            if (left > 1 && !answers.TryPeek(out _))
                await writer.FlushAsync(context.RequestAborted).ConfigureAwait(false);
        }
    }

    // Each command has its own work item, because its handler can block the thread.
    private ChannelReader<ForwardedCommandResponse> RunAll(
        ForwardedCommand[] commands, CancellationToken cancellationToken)
    {
        Channel<ForwardedCommandResponse> answers = Channel.CreateUnbounded<ForwardedCommandResponse>();
        for (int index = 0; index < commands.Length; index++)
            ThreadPool.QueueUserWorkItem(each => _ = RunOneAsync(each), index, preferLocal: false);
        return answers.Reader;

        async Task RunOneAsync(int index)
        {
            try
            {
                answers.Writer.TryWrite(
                    await RunAsync(commands[index], index, cancellationToken).ConfigureAwait(false));
            }
            catch (Exception)
            {
                // The dispatcher throws only if the sender has left.
                answers.Writer.TryComplete(new OperationCanceledException(cancellationToken));
            }
        }
    }

    /// <summary>
    /// Sends the response headers if no command completes within a short time. The sender then knows that the commands
    /// are running, and sends the next batch.
    /// </summary>
    private static async ValueTask BeginAsync(
        PipeWriter writer, Task first, ForwardedCommand[] commands, CancellationToken cancellationToken)
    {
        if (first.IsCompleted || commands is [])
            return;

        // A command that records its reply waits for a disk write on several nodes. Later commands can share that write
        // only if they arrive in the meantime, so flush at once.
        bool waitsForDisks = Array.Exists(commands, each => each.RecordedSince is not null);
        if (waitsForDisks
            || await Task.WhenAny(first, Task.Delay(ShortTime, cancellationToken)).ConfigureAwait(false) != first)
        {
            await writer.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<ForwardedCommandResponse> RunAsync(
        ForwardedCommand command, int index, CancellationToken cancellationToken)
    {
        ForwardedCommandResponse answer = await dispatcher.RunAsync(command, cancellationToken).ConfigureAwait(false);
        return answer.Index == index ? answer : answer with { Index = index };
    }

    private void Write(PipeWriter writer, ForwardedCommandResponse answer, SignedRequest request)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(answer, ForwardingJson.Default.ForwardedCommandResponse);

        // A line feed would end the response. In JSON, it can only be white space, and so can a carriage return.
        json.AsSpan().Replace((byte)'\n', (byte)'\r');
        Span<byte> head = stackalloc byte[RequestSigner.Length + 1];
        signer.SignResponse(request, json, head[..^1]);
        head[^1] = (byte)' ';
        writer.Write(head);
        writer.Write(json);
        writer.Write("\n"u8);
    }
}
