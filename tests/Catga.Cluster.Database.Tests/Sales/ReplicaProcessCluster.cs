using System.Collections.Concurrent;
using System.Globalization;
using Catga.Cluster.Database.Tests.Servers;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using ReplicaNode;

namespace Catga.Cluster.Database.Tests.Sales;

/// <summary>Processes of <c>ReplicaNode</c> with one database, and two clients for each that send commands.</summary>
internal sealed class ReplicaProcessCluster : ProcessCluster<NodeProcess>
{
    private static readonly TimeSpan PauseOfClient = TimeSpan.FromMilliseconds(40);

    private readonly ConcurrentQueue<string> _confirmed = [];
    private readonly CancellationTokenSource _finished = new();
    private readonly string _direct;
    private Task[] _clients = [];
    private int _unconfirmed;

    /// <summary>Prepares the replicas.</summary>
    /// <param name="setup">How the replicas are set up.</param>
    /// <param name="count">The number of replicas.</param>
    /// <param name="direct">The connection string of a database that does not exist yet.</param>
    /// <param name="more">Further environment variables, such as another connection string.</param>
    /// <param name="wrapper">A command that replaces itself with the command after it.</param>
    public ReplicaProcessCluster(Setup setup, int count, string direct, Dictionary<string, string>? more = null, string[]? wrapper = null)
    {
        TestKind.Require("RealTime");
        _direct = direct;
        string[] endpoints = NewEndpoints(count);
        Dictionary<string, string> settings = new() { ["Setup"] = $"{setup}", ["Database"] = direct, ["Shifts"] = Folder };
        settings["Cluster__Secret"] = Secret;
        foreach ((int index, string endpoint) in (setup is Setup.Raft or Setup.DotNext ? endpoints : []).Index())
            (settings[$"Cluster__Members__{index}"], settings["Cluster__PersistentStatePath"]) = (endpoint, Folder);
        foreach ((string name, string value) in more ?? [])
            settings[name] = value;
        Nodes =
        [
            .. endpoints.Select(endpoint => new NodeProcess(
                "ReplicaNode.dll", endpoint, LogOf(endpoint), new Dictionary<string, string>(settings) { ["urls"] = endpoint })
            {
                Wrapper = wrapper ?? [],
            }),
        ];
    }

    public int Confirmed => _confirmed.Count;

    public int Unconfirmed => Volatile.Read(ref _unconfirmed);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public static string NewDatabase(DatabaseServersFixture servers, DatabaseConnectionKind route) =>
        $"{(route == DatabaseConnectionKind.MariaDb ? servers.MariaDb : servers.Postgres)};Database=sales_{Guid.NewGuid():N}";

    /// <summary>Creates the database, and starts the replicas and their clients.</summary>
    public async Task StartAsync(bool hasClients = true)
    {
        await ReadAsync(database => database.Database.EnsureCreatedAsync(TestToken));
        await Task.WhenAll(Nodes.Select(ReturnAsync));
        _clients = hasClients ? [.. Nodes.Concat(Nodes).Select(SellAsync)] : [];
    }

    /// <summary>Starts a replica, and waits until it responds.</summary>
    public static Task ReturnAsync(NodeProcess node)
    {
        node.Start();
        return Poll.UntilAsync("the replica answers", () => node.GetAsync("/leader"));
    }

    /// <summary>Waits for a leader, and returns its term.</summary>
    public async Task<long> TermAsync() => long.Parse(
        await Poll.UntilAsync("a term", async () => await (await LeaderAsync()).GetAsync("/term") is { } term and not "0" ? term : null),
        CultureInfo.InvariantCulture);

    /// <summary>Sends new commands to a replica until it confirms one.</summary>
    /// <returns>The text of that sale.</returns>
    public Task<string> SellOnAsync(NodeProcess node) => Poll.UntilAsync("a command succeeds", async () =>
    {
        string text = $"{Guid.NewGuid():N}";
        if (!await node.PostAsync($"/sales/{text}"))
            return null;
        _confirmed.Enqueue(text);
        return text;
    });

    /// <summary>Waits until one of some replicas has published a sale.</summary>
    public static Task<NodeProcess> PublisherAsync(string text, IEnumerable<NodeProcess> nodes) =>
        Poll.UntilAsync("the sale is published", async () =>
        {
            foreach (NodeProcess node in nodes)
            {
                if (await node.GetAsync($"/published/{text}") == "true")
                    return node;
            }

            return null;
        });

    /// <summary>Lets the load run up to a random moment.</summary>
    public async Task RunAWhileAsync()
    {
        int before = Confirmed;
        await Poll.UntilAsync("commands succeed", () => Confirmed > before + 20);
        await Poll.LastAsync(TimeSpan.FromMilliseconds(Random.Shared.Next(1, 1_000)));
    }

    public async Task<T> ReadAsync<T>(Func<SaleContext, Task<T>> read)
    {
        await using SaleContext database = SaleContext.Open($"{_direct};Pooling=false");
        return await read(database);
    }

    /// <summary>
    /// Stops the load, and checks that each confirmed sale exists once and no singleton tasks overlapped.
    /// </summary>
    /// <returns>The number of terms in which a singleton task has worked.</returns>
    public async Task<int> JudgeAsync()
    {
        await _finished.CancelAsync();
        await Task.WhenAll(_clients);
        string[] sales = await ReadAsync(database => database.Sales.Select(sale => sale.Text).ToArrayAsync(TestToken));
        Assert.Equal(sales.Length, sales.Distinct().Count());
        Assert.Empty(_confirmed.Except(sales));

        foreach (NodeProcess node in Nodes)
            await node.KillAsync();
        (long Token, long Time, string Process)[] shifts =
        [
            .. from file in Directory.GetFiles(Folder, "*.shifts")
               from line in File.ReadLines(file)
               let numbers = line.Split(' ').Select(long.Parse).ToArray()
               orderby numbers[1]
               select (numbers[0], numbers[1], file),
        ];
        Assert.Equal(shifts.Select(shift => shift.Token).Order(), shifts.Select(shift => shift.Token));
        Assert.All(shifts.GroupBy(shift => shift.Token), term => Assert.Single(term.DistinctBy(shift => shift.Process)));
        return shifts.DistinctBy(shift => shift.Token).Count();
    }

    public override async ValueTask DisposeAsync()
    {
        await _finished.CancelAsync();
        foreach (NodeProcess node in Nodes)
            await node.KillAsync();
        await Task.WhenAll(_clients).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _finished.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>Counts the moments in which a singleton task has worked.</summary>
    public int CountShifts() => Directory.GetFiles(Folder, "*.shifts").Sum(file => File.ReadLines(file).Count());

    /// <summary>Sends each sale once. If there is no confirmation, it may exist or not.</summary>
    private async Task SellAsync(NodeProcess node, int client)
    {
        for (int number = 0; !_finished.IsCancellationRequested; number++)
        {
            if (await node.PostAsync($"/sales/{client}-{number}"))
                _confirmed.Enqueue($"{client}-{number}");
            else
                Interlocked.Increment(ref _unconfirmed);
            await Poll.LastAsync(PauseOfClient);
        }
    }
}
