using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Catga.Cluster.Forwarding.Receiving;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Posts commands to one node.</summary>
internal sealed class NodePosts(
    string endpoint,
    HttpClient http,
    PeerProof proof,
    ForwardingOptions options,
    TimeProvider clock,
    RefusedCertificates? refused)
    : IThreadPoolWorkItem
{
    // While two requests wait for the node's first sign, further commands gather for the next one.
    private const int MostStarting = 2;
    private const int MostCommands = 100;
    private const int EnoughBytes = 64 * 1024;

    private readonly Uri _address = new(endpoint + CommandEndpoint.Path);
    private readonly Lock _lock = new();
    private readonly List<WaitingCommand> _waiting = [];
    private int _starting;
    private bool _isGathering;
    private volatile string? _number;

    /// <summary>Sends a command as soon as possible.</summary>
    public void Add(WaitingCommand command)
    {
        lock (_lock)
        {
            _waiting.Add(command);
            if (command.Command.RecordedSince is not null)
            {
                // One save to the disks answers many commands at the same moment, and their senders continue
                // together. The next commands that they send share a request, and the next save.
                if (!_isGathering)
                    ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                _isGathering = true;
                return;
            }
        }

        PostNext();
    }

    /// <summary>Sends what was gathered while the thread pool was busy with the senders.</summary>
    public void Execute()
    {
        lock (_lock)
            _isGathering = false;
        PostNext();
    }

    /// <summary>Takes a command back.</summary>
    /// <returns>False when it was sent.</returns>
    public bool TryRemove(WaitingCommand command)
    {
        lock (_lock)
            return _waiting.Remove(command);
    }

    private void PostNext()
    {
        WaitingCommand[] batch;
        lock (_lock)
        {
            if (_waiting.Count == 0 || _starting == MostStarting)
                return;
            _starting++;
            int count = 0;
            for (int bytes = 0; count < Math.Min(_waiting.Count, MostCommands) && bytes < EnoughBytes; count++)
                bytes += _waiting[count].Command.Body.Length + (_waiting[count].Command.User?.TextLength ?? 0);
            batch = [.. _waiting.Take(count)];
            _waiting.RemoveRange(0, count);
        }

        _ = PostAsync(batch);
    }

    private async Task PostAsync(WaitingCommand[] batch)
    {
        // A node gets no command before it has proved to be one. The first request is therefore empty, and the
        // response contains the number of the node's process.
        string? number = _number;
        bool mayHaveRun = number is not null;
        string reason;
        try
        {
            using CancellationTokenSource limit = new(batch.Max(each => each.Limit), clock);
            ForwardedCommand[] commands = mayHaveRun ? [.. batch.Select(each => each.Command)] : [];
            (HttpResponseMessage response, string requestProof) =
                await StartAsync(commands, number ?? PeerProof.AnyRecipient, limit.Token).ConfigureAwait(false);
            string? refusal = null;
            using (response)
            {
                if (proof.ReadRefusal(response, requestProof) is { } current)
                {
                    _number = current;
                    Refuse(batch, response.StatusCode);
                    return;
                }

                if (response.IsSuccessStatusCode)
                    await ReadAnswersAsync(response, requestProof, batch, limit.Token).ConfigureAwait(false);
                else
                    refusal = refused?.Find(_address, response);
            }

            if (batch is [{ Answer: not null } alone])
            {
                alone.Execute(); // The connection is free again, so the sender can go on here.
                return;
            }

            reason = refusal ?? "did not prove that it is a node of this cluster";
        }
        catch (OperationCanceledException late)
        {
            // The handler reports a connection that was not made in time like this.
            mayHaveRun &= late.InnerException is not TimeoutException;
            reason = "did not answer in time";
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError is HttpRequestError.ConnectionError
            or HttpRequestError.SecureConnectionError or HttpRequestError.NameResolutionError)
        {
            mayHaveRun = false;
            _number = null; // When the node can be reached again, it may be another process.
            reason = refused?.Find(_address, failure) ?? $"cannot be reached: {failure.Message}";
        }
        catch (Exception failure)
        {
            reason = refused?.Find(_address, failure) ?? $"broke the connection: {failure.Message}";
        }

        AnswerRest(batch, $"{endpoint} {reason}.", mayHaveRun);
    }

    private static void AnswerRest(WaitingCommand[] batch, string reason, bool mayHaveRun)
    {
        foreach (WaitingCommand each in batch.Where(each => each.Answer is null))
        {
            Answer(each, mayHaveRun
                ? ForwardedAnswer.Unknown(each.Command, reason, mayRetry: true)
                : ForwardedAnswer.NotExecuted(ClusterErrors.NoLeader(reason), mayRetry: true));
        }
    }

    // On a thread of its own, so that no sender delays the others.
    private static void Answer(WaitingCommand command, ForwardedAnswer answer)
    {
        command.Answer = answer;
        ThreadPool.UnsafeQueueUserWorkItem(command, preferLocal: false);
    }

    /// <summary>Sends a request, and waits for the first sign of the node.</summary>
    private async Task<(HttpResponseMessage Response, string Proof)> StartAsync(
        ForwardedCommand[] commands, string number, CancellationToken cancellationToken)
    {
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Post, _address)
            {
                Content = JsonContent.Create(commands, ForwardingJson.Default.ForwardedCommandArray),
                Version = http.DefaultRequestVersion,
                VersionPolicy = http.DefaultVersionPolicy,
            };

            // The proof is in a header, and covers the raw bytes. The content keeps them, and sends exactly these.
            byte[] body = await request.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            string header = proof.SignRequest(number, body);
            request.Headers.TryAddWithoutValidation(PeerProof.Header, header);
            HttpResponseMessage response = await http
                .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken)
                .ConfigureAwait(false);
            return (response, header[^PeerProof.Length..]);
        }
        finally
        {
            lock (_lock)
                _starting--;
            PostNext();
        }
    }

    /// <summary>The node has executed nothing of the request, and proved that.</summary>
    private void Refuse(WaitingCommand[] batch, HttpStatusCode status)
    {
        if (status is HttpStatusCode.OK or HttpStatusCode.Unauthorized)
        {
            lock (_lock)
                _waiting.AddRange(batch);
            PostNext(); // The next request has the node's current number.
            return;
        }

        foreach (WaitingCommand each in batch)
        {
            // Only the largest command can have made the request too large; the others are sent again.
            bool isTooLarge = status == HttpStatusCode.RequestEntityTooLarge
                && each.Command.Body.Length >= EnoughBytes;
            Answer(each, isTooLarge
                ? ForwardedAnswer.NotExecuted(ClusterErrors.TooLarge(
                    each.Command.Message,
                    each.Command.Body.Length - 1,
                    "Cluster:Forwarding:MaxRequestBytes of the leader"))
                : ForwardedAnswer.NotExecuted(
                    ClusterErrors.NoLeader($"{endpoint} refused the request with status {(int)status}."),
                    mayRetry: true));
        }
    }

    private async Task ReadAnswersAsync(
        HttpResponseMessage response,
        string requestProof,
        WaitingCommand[] batch,
        CancellationToken cancellationToken)
    {
        int longestLine = options.MaxReplyBytes + EnoughBytes;
        Stream stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        PipeReader lines = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: EnoughBytes));
        ReadResult read;
        long searched = 0; // The part of a long line in which there is no line end.
        do
        {
            read = await lines.ReadAsync(cancellationToken).ConfigureAwait(false);
            ReadOnlySequence<byte> rest = read.Buffer;
            while (rest.Slice(searched).PositionOf((byte)'\n') is { } end)
            {
                ReadOnlySequence<byte> line = rest.Slice(0, end);
                ForwardedAnswer answer =
                    ReadAnswer(line.IsSingleSegment ? line.FirstSpan : line.ToArray(), requestProof);
                if (batch.Length > 1)
                    Answer(batch[answer.Index], answer);
                else
                    batch[0].Answer = answer;
                rest = rest.Slice(rest.GetPosition(1, end));
                searched = 0;
            }

            searched = rest.Length;
            if (rest.Length > longestLine)
                throw new IOException("An answer is longer than Cluster:Forwarding:MaxReplyBytes allows.");
            lines.AdvanceTo(rest.Start, rest.End);
        }
        while (!read.IsCompleted);
    }

    // ReadFromJsonAsync does not fit: each answer is a line with a proof of its raw bytes, which is checked first.
    private ForwardedAnswer ReadAnswer(ReadOnlySpan<byte> line, string requestProof)
    {
        if (line.Length <= PeerProof.Length)
            throw new IOException("An answer has no proof.");
        ReadOnlySpan<byte> json = line[(PeerProof.Length + 1)..];
        return PeerProof.AreEqual(
            proof.SignAnswer(requestProof, json), Encoding.ASCII.GetString(line[..PeerProof.Length]))
                ? JsonSerializer.Deserialize(json, ForwardingJson.Default.ForwardedAnswer)!
                : throw new IOException("The proof of an answer is wrong.");
    }
}

/// <summary>A command that waits for its answer.</summary>
internal sealed class WaitingCommand(ForwardedCommand command, TimeSpan limit)
    : TaskCompletionSource<ForwardedAnswer>, IThreadPoolWorkItem
{
    public ForwardedAnswer? Answer { get; set; }

    /// <summary>Wakes the sender, which goes on in this thread.</summary>
    public void Execute() => TrySetResult(Answer!);

    public ForwardedCommand Command => command;

    public TimeSpan Limit => limit;
}
