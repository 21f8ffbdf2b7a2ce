using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Catga.TestKit.Processes;
using Microsoft.Win32.SafeHandles;

namespace Catga.TestKit.Network;

/// <summary>
/// A network namespace for each node, all on one bridge, so that links can be cut silently. It needs root, and is
/// removed when it is disposed.
/// </summary>
/// <remarks>
/// The bridge has its own namespace too. When an address of the machine is added or removed, Chromium aborts the pages
/// that it is loading, including those of other tests.
/// </remarks>
public sealed partial class NetworkNamespaceTestbed : IAsyncDisposable
{
    /// <summary>Where every node listens.</summary>
    public const int Port = 7000;

    private const string Table = "partition";
    private const string Bridge = "br0";

    private readonly string _name = $"catga-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
    private readonly int[] _places;

    private NetworkNamespaceTestbed(int nodes) => _places = [.. Enumerable.Range(1, nodes)];

    /// <summary>Where each node listens.</summary>
    public string[] Endpoints => [.. Each().Select(node => $"http://{AddressOf(node)}:{Port}")];

    /// <summary>The file of the bridge's network namespace.</summary>
    public string BridgeNamespace => $"/run/netns/{_name}";

    /// <summary>The DNS server, if it has been started.</summary>
    public StaleRecordDnsServer? Dns { get; private set; }

    /// <summary>Returns the address that a node has now.</summary>
    public IPAddress AddressOf(int node) => new([10, 217, 0, (byte)_places[node]]);

    /// <summary>For each node, the command that enters its network.</summary>
    public string[][] Around => [.. Each().Select(node => new[] { "ip", "netns", "exec", NamespaceOf(node) })];

    /// <summary>Returns why the namespaces can't be created on this machine, or null if they can.</summary>
    public static async Task<string?> WhyNotAsync()
    {
        if (!OperatingSystem.IsLinux())
            return $"{PlatformSkip.SkipPrefix}Network namespaces need Linux.";
        if (!Environment.IsPrivilegedProcess)
            return "Network namespaces need root.";
        if (!ExternalCommand.Exists("ip") || !ExternalCommand.Exists("nft"))
            return "ip and nft are not installed: eng/install servers installs them.";
        string probe = $"ctp{RandomNumberGenerator.GetHexString(4, lowercase: true)}";
        (int exitCode, string output) = await ExternalCommand.TryAsync("ip", "netns", "add", probe);
        if (exitCode != 0)
            return $"The system makes no network namespace: {output}";
        await ExternalCommand.RunAsync("ip", "netns", "delete", probe);
        return null;
    }

    public static async Task<NetworkNamespaceTestbed> CreateAsync(int nodes)
    {
        NetworkNamespaceTestbed lab = new(nodes);
        await lab.BuildAsync();
        return lab;
    }

    /// <summary>Connects this process to a node.</summary>
    public ValueTask<Stream> ConnectAsync(IPAddress address, CancellationToken cancellationToken) =>
        ConnectAsync(new IPEndPoint(address, Port), cancellationToken);

    /// <summary>Connects this process to an address, from the namespace of the bridge.</summary>
    public async ValueTask<Stream> ConnectAsync(IPEndPoint address, CancellationToken cancellationToken)
    {
        Socket socket = await CreateSocketAsync(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(address, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Starts a DNS server on the bridge.</summary>
    public async Task StartDnsAsync() =>
        Dns = new StaleRecordDnsServer(await CreateSocketAsync(SocketType.Dgram, ProtocolType.Udp), [.. Each().Select(AddressOf)]);

    /// <summary>Cuts every link between a node and the other nodes. The test process can still reach it.</summary>
    public async Task IsolateAsync(int node)
    {
        string others = string.Join(", ", Each().Where(each => each != node).Select(AddressOf));
        // One transaction cuts all links at the same moment.
        await InsideAsync(
            node,
            "nft",
            $"add table ip {Table}; "
            + Chain("input", $"ip saddr {{ {others} }} drop") + Chain("output", $"ip daddr {{ {others} }} drop"));
    }

    /// <summary>Reconnects an isolated node.</summary>
    public Task HealAsync(int node) => InsideAsync(node, "nft", "delete", "table", "ip", Table);

    /// <summary>Gives a node a previously unused address. The old address stops responding.</summary>
    public async Task MoveAsync(int node)
    {
        await InsideAsync(node, "ip", "address", "flush", "dev", "eth0");
        _places[node] = _places.Max() + 1;
        await InsideAsync(node, "ip", "address", "add", $"{AddressOf(node)}/24", "dev", "eth0");
    }

    public async ValueTask DisposeAsync()
    {
        Dns?.Dispose();
        foreach (int node in Each())
            await ExternalCommand.TryAsync("ip", "netns", "delete", NamespaceOf(node));
        await ExternalCommand.TryAsync("ip", "netns", "delete", _name);
    }

    private async Task BuildAsync()
    {
        await ExternalCommand.RunAsync("ip", "netns", "add", _name);
        await AtTheBridgeAsync("link", "add", Bridge, "type", "bridge");
        await AtTheBridgeAsync("address", "add", "10.217.0.254/24", "dev", Bridge);
        await AtTheBridgeAsync("link", "set", Bridge, "up");
        await AtTheBridgeAsync("link", "set", "lo", "up");
        foreach (int node in Each())
        {
            string outer = $"node{node.ToString(CultureInfo.InvariantCulture)}";
            await ExternalCommand.RunAsync("ip", "netns", "add", NamespaceOf(node));
            await AtTheBridgeAsync(
                "link", "add", outer, "type", "veth", "peer", "name", "eth0", "netns", NamespaceOf(node));
            await AtTheBridgeAsync("link", "set", outer, "master", Bridge, "up");
            await InsideAsync(node, "ip", "address", "add", $"{AddressOf(node)}/24", "dev", "eth0");
            await InsideAsync(node, "ip", "link", "set", "eth0", "up");
            await InsideAsync(node, "ip", "link", "set", "lo", "up");
        }
    }

    // A socket stays in the network of the thread that has created it. That thread serves nothing else.
    private Task<Socket> CreateSocketAsync(SocketType type, ProtocolType protocol) => Task.Factory.StartNew(
        () => CreateSocket(type, protocol), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private Socket CreateSocket(SocketType type, ProtocolType protocol)
    {
        using SafeFileHandle network = File.OpenHandle(BridgeNamespace);
        return EnterNamespace(network, kind: 0) == 0
            ? new(AddressFamily.InterNetwork, type, protocol)
            : throw new InvalidOperationException($"Entering {_name}: error {Marshal.GetLastPInvokeError()}.");
    }

    private Task AtTheBridgeAsync(params string[] command) => ExternalCommand.RunAsync("ip", ["-netns", _name, .. command]);

    private static string Chain(string hook, string rule) =>
        $"add chain ip {Table} {hook} {{ type filter hook {hook} priority 0; }}; "
        + $"add rule ip {Table} {hook} {rule}; ";

    private Task InsideAsync(int node, params string[] command) =>
        ExternalCommand.RunAsync("ip", ["netns", "exec", NamespaceOf(node), .. command]);

    private IEnumerable<int> Each() => Enumerable.Range(0, _places.Length);

    private string NamespaceOf(int node) => $"{_name}-{node.ToString(CultureInfo.InvariantCulture)}";

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int EnterNamespace(SafeFileHandle file, int kind);
}
