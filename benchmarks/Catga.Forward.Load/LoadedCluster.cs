using System.Globalization;
using Catga.Forward.Load.Loads;
using Catga.Forward.Load.Node;
using Catga.Raft.Load.Clusters;
using Catga.Raft.Load.Reporting;

namespace Catga.Forward.Load;

/// <summary>Three processes of a build of this program. A follower among them measures.</summary>
internal sealed class LoadedCluster : IAsyncDisposable
{
    private const int Nodes = 3;

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(5) };
    private readonly List<MemberProcess> _members = [];
    private readonly Uri[] _endpoints;

    private LoadedCluster(string program, string folder)
    {
        _endpoints = [.. FreePorts.Find(Nodes).Select(port => new Uri($"http://127.0.0.1:{port}"))];
        string secret = Guid.NewGuid().ToString("N");
        foreach (Uri endpoint in _endpoints)
        {
            _members.Add(new MemberProcess(
                Path.Combine(folder, $"node-{endpoint.Port}.log"),
                [
                    "dotnet", "exec", program, "node",
                    $"--urls={endpoint}", $"--Cluster:LocalNodeEndpoint={endpoint}", $"--Cluster:Secret={secret}",
                    $"--Cluster:PersistentStatePath={folder}",
                    "--Cluster:ElectionTimeout=00:00:10", "--Cluster:HeartbeatInterval=00:00:00.1",
                    .. _endpoints.Select((each, index) => $"--Cluster:Members:{index}={each}"),
                ]));
        }
    }

    /// <summary>
    /// Whether the follower that does not measure has claimed the key of <see cref="NoOpOwnerCommand"/>.
    /// </summary>
    public bool HasOwner { get; private set; }

    /// <summary>The requests that the measuring node has sent to the leader during all loads for the owner.</summary>
    public int LeaderRequestsForOwner { get; private set; }

    private TimeSpan ProcessorTime => TimeSpan.FromTicks(_members.Sum(member => member.ProcessorTime.Ticks));

    public static async Task<LoadedCluster> StartAsync(
        string program, string folder, CancellationToken cancellationToken)
    {
        LoadedCluster cluster = new(program, folder);
        (Uri follower, string leader) = await cluster.FindFollowerAsync(cancellationToken);
        Uri owner = cluster._endpoints.Single(each => each != follower && each != new Uri(leader));
        using HttpResponseMessage claimed =
            await cluster._http.PostAsync(new Uri(owner, NodePaths.Claim), content: null, cancellationToken);
        cluster.HasOwner = claimed.IsSuccessStatusCode;
        return cluster;
    }

    /// <summary>Lets a follower run one load.</summary>
    public async Task<Measurement> MeasureAsync(
        string target, int inFlight, double seconds, CancellationToken cancellationToken)
    {
        (Uri follower, string leader) = await FindFollowerAsync(cancellationToken);
        string query = string.Create(
            CultureInfo.InvariantCulture,
            $"{NodePaths.Load}?target={target}&leader={leader}&inFlight={inFlight}&seconds={seconds}");
        Uri counter = new(follower, $"{NodePaths.LeaderRequests}?port={new Uri(leader).Port}");
        int before = await _http.GetFromJsonAsync<int>(counter, cancellationToken);
        TimeSpan start = ProcessorTime;
        using HttpResponseMessage response = await _http.PostAsync(
            new Uri(follower, query), content: null, cancellationToken);
        TimeSpan used = ProcessorTime - start;
        response.EnsureSuccessStatusCode();
        if (target == LoadTargets.Owner)
            LeaderRequestsForOwner += await _http.GetFromJsonAsync<int>(counter, cancellationToken) - before;
        Measurement load = (await response.Content.ReadFromJsonAsync<Measurement>(cancellationToken))!;
        return load with { ProcessorTime = used / double.Max(1, load.WritesPerSecond * seconds) };
    }

    /// <summary>Fills the leader's reply cache, and returns its managed heap after a full collection.</summary>
    public async Task<double> MeasureHeapMegabytesAsync(CancellationToken cancellationToken)
    {
        for (double sent = 0; sent < new Cluster.ForwardingOptions().MaxRecordedReplies;)
            sent += (await MeasureAsync(LoadTargets.Forward, 64, seconds: 1, cancellationToken)).WritesPerSecond;
        (_, string leader) = await FindFollowerAsync(cancellationToken);
        return await _http.GetFromJsonAsync<long>(new Uri(new Uri(leader), NodePaths.Heap), cancellationToken) / 1e6;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (MemberProcess member in _members)
            await member.DisposeAsync();
        _http.Dispose();
    }

    private Task<Tuple<Uri, string>> FindFollowerAsync(CancellationToken cancellationToken) => Polling.UntilAsync(
        "a follower knows its leader", () => AskForFollowerAsync(cancellationToken), cancellationToken);

    private async Task<Tuple<Uri, string>?> AskForFollowerAsync(CancellationToken cancellationToken)
    {
        Tuple<Uri, string>? found = null;
        foreach (Uri endpoint in _endpoints)
        {
            NodeStatus? status = await _http.GetFromJsonAsync<NodeStatus>(
                new Uri(endpoint, NodePaths.Status), cancellationToken);
            if (status?.LeaderEndpoint is null)
                return null;
            if (!status.Leads)
                found = Tuple.Create(endpoint, status.LeaderEndpoint);
        }

        return found;
    }
}
