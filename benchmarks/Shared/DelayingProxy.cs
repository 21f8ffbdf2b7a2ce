using System.Data.Common;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Shared;

/// <summary>Adds some time to each round trip to a server on this machine, as the network of a cloud does.</summary>
/// <remarks>It blocks threads of its own, because timers are too coarse for one millisecond.</remarks>
internal sealed class DelayingProxy(int milliseconds) : IDisposable
{
    private readonly List<TcpListener> _listeners = [];

    /// <summary>Returns a connection string that leads through the proxy, or the same one without a delay.</summary>
    public string Lead(string connection)
    {
        if (milliseconds == 0)
            return connection;

        DbConnectionStringBuilder settings = new() { ConnectionString = connection };
        TcpListener listener = new(IPAddress.Loopback, port: 0);
        _listeners.Add(listener);
        listener.Start();
        int port = Convert.ToInt32(settings["Port"], CultureInfo.InvariantCulture);
        _ = RunAsync(() => Accept(listener, port));
        settings["Port"] = ((IPEndPoint)listener.LocalEndpoint).Port;
        return settings.ConnectionString;
    }

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private void Accept(TcpListener listener, int port)
    {
        while (true)
            _ = ServeAsync(listener.AcceptSocket(), port);
    }

    private async Task ServeAsync(Socket accepted, int port)
    {
        using Socket client = accepted, server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.NoDelay = server.NoDelay = true;
        await RunAsync(() => server.Connect(IPAddress.Loopback, port));
        await Task.WhenAny(RunAsync(() => Pass(client, server, milliseconds)), RunAsync(() => Pass(server, client, 0)));
    }

    private static void Pass(Socket from, Socket to, int delay)
    {
        using ManualResetEvent never = new(initialState: false);
        byte[] buffer = new byte[65_536];
        while (from.Receive(buffer) is > 0 and var count)
        {
            // The parts of a large request travel together.
            if (delay > 0 && !never.WaitOne(delay) && count < buffer.Length && from.Available > 0)
                count += from.Receive(buffer.AsSpan(count));
            to.Send(buffer.AsSpan(0, count));
        }
    }

    private static Task RunAsync(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
