using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Text;
using System.Threading.Channels;
using Catga;

namespace DeviceHub.Devices;

/// <summary>The connection of a device, which acknowledges each text by sending it back.</summary>
internal sealed class Device(WebSocket socket)
{
    private readonly Channel<string> _outgoing = Channel.CreateUnbounded<string>();
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _pending = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static CatgaError Disconnected { get; } = CatgaError.Unavailable("The device has disconnected.");

    /// <summary>Sends a text, and returns whether the device acknowledges it before the connection closes.</summary>
    public async Task<bool> SendAsync(string text, CancellationToken cancellationToken)
    {
        Task acknowledged = _pending.GetOrAdd(text, _ => new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        await _outgoing.Writer.WriteAsync(text, cancellationToken);
        await Task.WhenAny(acknowledged, _closed.Task).WaitAsync(cancellationToken);
        return acknowledged.IsCompleted;
    }

    /// <summary>Tells the device that it is ready, and exchanges texts until the connection closes.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _outgoing.Writer.WriteAsync("ready", CancellationToken.None);
        using CancellationTokenSource open = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task writing = WriteAsync(open.Token);
        await ReadAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closed.SetResult();
        await open.CancelAsync();
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        await foreach (string text in _outgoing.Reader.ReadAllAsync(cancellationToken))
            await socket.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, true, cancellationToken);
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[256];
        while (await socket.ReceiveAsync(buffer, cancellationToken) is { MessageType: WebSocketMessageType.Text } read)
        {
            if (_pending.TryRemove(Encoding.UTF8.GetString(buffer, 0, read.Count), out TaskCompletionSource? pending))
                pending.SetResult();
        }
    }
}
