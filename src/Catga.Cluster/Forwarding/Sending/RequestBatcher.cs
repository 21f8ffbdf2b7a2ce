using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.InteropServices;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends commands to one node in batches.</summary>
internal sealed class RequestBatcher(
    NodeConnection connection, RequestSigner signer, StoppingPeers stopping, ForwardingOptions options,
    TimeProvider clock)
    : IThreadPoolWorkItem
{
    // While two requests wait for response headers, further commands are collected for the next batch.
    private const int MaxStartingRequests = 2;
    private const int MaxBatchSize = 100;
    private const int EnoughBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly List<WaitingCommand> _queue = [];
    private int _startingCount;
    private bool _isGathering;
    private volatile bool _wasShared;

    public NodeConnection Connection => connection;

    /// <summary>Sends a command as soon as possible.</summary>
    public void Add(WaitingCommand command)
    {
        lock (_lock)
        {
            _queue.Add(command);
            if (command.Command.RecordedSince is not null || _wasShared)
            {
                Gather();
                return;
            }
        }

        PostNext();
    }

    /// <summary>Sends the commands that were collected while the thread pool ran their senders.</summary>
    public void Execute()
    {
        lock (_lock)
            _isGathering = false;
        PostNext();
    }

    /// <summary>Removes a command that is waiting to be sent.</summary>
    /// <returns>False if it was already sent.</returns>
    public bool TryRemove(WaitingCommand command)
    {
        lock (_lock)
            return _queue.Remove(command);
    }

    // One disk write or response completes many commands at once, and their senders continue together. Deferring the
    // send lets their next commands share a request, and so the next disk write. The caller holds the lock.
    private void Gather()
    {
        if (_isGathering || _queue.Count == 0)
            return;
        _isGathering = true;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void PostNext()
    {
        WaitingCommand[] batch;
        lock (_lock)
        {
            if (_queue.Count == 0 || _startingCount == MaxStartingRequests)
                return;
            _startingCount++;
            int count = 0;
            for (int bytes = 0; count < Math.Min(_queue.Count, MaxBatchSize) && bytes < EnoughBytes; count++)
                bytes += _queue[count].Command.Size;
            batch = CollectionsMarshal.AsSpan(_queue)[..count].ToArray();
            _queue.RemoveRange(0, count);

            // Commands that did not fit must not wait for this request if another one can start.
            if (_startingCount < MaxStartingRequests)
                Gather();
        }

        if (batch[0].Context is { } context)
            ExecutionContext.Run(context, state => _ = PostAsync((WaitingCommand[])state!), batch);
        else
            _ = PostAsync(batch);
    }

    private async Task PostAsync(WaitingCommand[] batch)
    {
        using CancellationTokenSource limit = new(batch.Max(each => each.Limit), clock);
        if (connection.Peer is { } peer && stopping.TryBeginRequest(peer.Number))
        {
            if (await ExchangeAsync(batch, peer, limit).ConfigureAwait(false) is { } failure)
                FailRemaining(batch, failure);
            if (batch is [{ Answer: not null } alone])
                alone.Execute(); // The connection is free again, so the sender can continue inline.
            return;
        }

        // A node gets no command before it has authenticated. The ping also finds the successor of a stopping process.
        NodeFailure? refusal = await connection.PingAsync(limit.Token).ConfigureAwait(false);
        if (refusal is null && connection.Peer is { } pinged && stopping.IsStopping(pinged.Number))
            refusal = new($"{connection.Endpoint} is stopping.", MayHaveRun: false);
        if (refusal is null)
            Requeue(batch);
        else
            FailRemaining(batch, refusal);
        OnRequestStarted();
    }

    /// <summary>Sends a batch of commands, and reads their responses.</summary>
    /// <returns>Why responses are missing; null if each command has one, or is queued again.</returns>
    private async Task<NodeFailure?> ExchangeAsync(
        WaitingCommand[] batch, KnownPeer peer, CancellationTokenSource limit)
    {
        try
        {
            Task<NodeFailure?> reading;
            try
            {
                ForwardedCommand[] commands = Array.ConvertAll(batch, each => each.Command);
                (HttpResponseMessage response, string requestProof) =
                    await connection.SendAsync(commands, peer, limit.Token).ConfigureAwait(false);

                // Responses that arrive with the headers are read first, so that their senders can join the next batch.
                reading = ReceiveAsync(response, requestProof);
            }
            finally
            {
                stopping.EndRequest(peer.Number);
                OnRequestStarted();
            }

            return await reading.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            return connection.Explain(failure);
        }

        async Task<NodeFailure?> ReceiveAsync(HttpResponseMessage response, string requestProof)
        {
            using (response)
            {
                if (connection.IsRefusal(response, requestProof, peer))
                    return Refuse(batch, response.StatusCode);

                if (response.IsSuccessStatusCode)
                    await ReadAnswersAsync(response, requestProof, batch, limit).ConfigureAwait(false);
                return Array.TrueForAll(batch, each => each.Answer is not null) ? null : connection.Explain(response);
            }
        }
    }

    private static void FailRemaining(WaitingCommand[] batch, NodeFailure failure)
    {
        foreach (WaitingCommand each in batch.Where(each => each.Answer is null))
            Answer(each,
                ForwardedCommandResponse.Missing(each.Command, failure.Reason, failure.MayHaveRun, failure.IsLate));
    }

    // Each sender continues in its own thread pool work item, so that no sender delays the others.
    private static void Answer(WaitingCommand command, ForwardedCommandResponse answer)
    {
        command.Answer = answer;
        ThreadPool.UnsafeQueueUserWorkItem(command, preferLocal: false);
    }

    private void OnRequestStarted()
    {
        lock (_lock)
        {
            _startingCount--;
            if (_wasShared)
            {
                Gather();
                return;
            }
        }

        PostNext();
    }

    private void Requeue(WaitingCommand[] batch)
    {
        lock (_lock)
            _queue.AddRange(batch);
    }

    /// <summary>Handles a signed rejection, which confirms that no command of the request has run.</summary>
    private NodeFailure? Refuse(WaitingCommand[] batch, HttpStatusCode status)
    {
        if (status is HttpStatusCode.OK or HttpStatusCode.Unauthorized)
        {
            Requeue(batch); // The next request has the node's current process ID.
            return null;
        }

        // Only the largest command can have made the request too large; the others are sent again.
        foreach (WaitingCommand each in batch.Where(
            each => status == HttpStatusCode.RequestEntityTooLarge && each.Command.Body.Length >= EnoughBytes))
        {
            Answer(each, ForwardedCommandResponse.NotExecuted(ClusterErrors.TooLarge(
                each.Command.Message,
                each.Command.Body.Length - 1,
                "Cluster:Forwarding:MaxRequestBytes of the leader")));
        }

        return new($"{connection.Endpoint} rejected the request with status {(int)status}.", MayHaveRun: false);
    }

    private async Task ReadAnswersAsync(
        HttpResponseMessage response, string requestProof, WaitingCommand[] batch, CancellationTokenSource limit)
    {
        _wasShared = batch.Length > 1;
        int maxLineLength = options.MaxReplyBytes + EnoughBytes;
        Stream stream = await response.Content.ReadAsStreamAsync(limit.Token).ConfigureAwait(false);
        PipeReader lines = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: EnoughBytes));
        ReadResult read;
        long searched = 0; // The part of a long line in which there is no line end.
        do
        {
            read = await lines.ReadAsync(limit.Token).ConfigureAwait(false);
            ReadOnlySequence<byte> rest = read.Buffer;
            while (rest.Slice(searched).PositionOf((byte)'\n') is { } end)
            {
                if (rest.Slice(0, end) is { IsEmpty: false } line)
                    Deliver(batch, ReadAnswer(line.IsSingleSegment ? line.FirstSpan : line.ToArray(), requestProof));
                else
                    Extend(batch, limit);
                rest = rest.Slice(rest.GetPosition(1, end));
                searched = 0;
            }

            searched = rest.Length;
            if (!rest.IsEmpty)
                Extend(batch, limit); // A large response is still arriving.
            if (rest.Length > maxLineLength)
                throw new IOException("A response is larger than Cluster:Forwarding:MaxReplyBytes allows.");
            lines.AdvanceTo(rest.Start, rest.End);
        }
        while (!read.IsCompleted);
    }

    private void Extend(WaitingCommand[] batch, CancellationTokenSource limit)
    {
        foreach (WaitingCommand each in batch)
        {
            if (each.TryExtend())
                limit.CancelAfter(options.AttemptTimeout);
        }
    }

    private static void Deliver(WaitingCommand[] batch, ForwardedCommandResponse answer)
    {
        if (batch is [var alone])
            alone.Answer = answer;
        else
            Answer(batch[answer.Index], answer);
    }

    // ReadFromJsonAsync cannot be used: each line has a signature of its raw bytes, which is verified first.
    private ForwardedCommandResponse ReadAnswer(ReadOnlySpan<byte> line, string requestProof)
    {
        if (line.Length <= RequestSigner.Length)
            throw new IOException("A response has no signature.");
        ReadOnlySpan<byte> json = line[(RequestSigner.Length + 1)..];
        return signer.VerifyResponse(requestProof, json, line[..RequestSigner.Length])
            ? EnvelopeReader.ReadResponse(json)
            : throw new IOException("A response has an invalid signature.");
    }
}
