using System.Globalization;
using Catga.Cluster.Database.Tests.Ledgers;
using Catga.TestKit.Databases;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using LedgerNode;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Tests.Locking;

/// <summary>What elects the leader of a <see cref="LockTestProcessCluster"/>.</summary>
public enum Engine
{
    Raft,
    PostgreSql,
    Etcd,
    Kubernetes,
}

/// <summary>Three processes that take locks. Their settings are the defaults, unless a test names others.</summary>
/// <remarks><c>CATGA_LIBRARIES</c> names another built clone, whose libraries all nodes then use.</remarks>
internal sealed class LockTestProcessCluster : IAsyncDisposable
{
    /// <summary>Settings with which a lock runs out after three seconds.</summary>
    public static readonly string[] ShortTimes = ["Cluster__Locks__TimeToLive=00:00:03"];

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-locking-").FullName;
    private readonly Dictionary<string, string> _settings;

    private LockTestProcessCluster(string? database, string[] more, string[] programs, string[]? wrapper = null)
    {
        string[] endpoints = [.. FreePorts.Choose(3).Select(port => $"http://127.0.0.1:{port}")];
        Dictionary<string, string> settings = _settings = more.Select(each => each.Split('=')).ToDictionary(
            each => each[0], each => each[1], StringComparer.Ordinal);
        (settings["Folder"], settings["Cluster__Secret"]) = (_folder, "a secret that all nodes share");
        if (database is not null)
        {
            settings["Database"] = database;
        }
        else if (wrapper is null)
        {
            settings["Cluster__PersistentStatePath"] = Path.Combine(_folder, "state");
            foreach ((int index, string endpoint) in endpoints.Index())
                settings[$"Cluster__Members__{index}"] = endpoint;
        }

        Nodes =
        [
            .. endpoints.Select((endpoint, index) => new LedgerNodeProcess(endpoint, LogOf(endpoint), settings)
            {
                Program = programs.ElementAtOrDefault(index) ?? ProgramOf(Environment.GetEnvironmentVariable("CATGA_LIBRARIES")),
                Wrapper = wrapper ?? [],
            }),
        ];
    }

    public IReadOnlyList<LedgerNodeProcess> Nodes { get; private set; }

    /// <summary>The records of all processes, in chronological order.</summary>
    public IReadOnlyList<Note> Notes =>
    [
        .. from file in Directory.GetFiles(_folder, "*.diary")
           from line in File.ReadAllText(file).Split('\n').SkipLast(1)
           let words = line.Split(' ')
           let note = new Note(Number(words[0]), words[1], words[2], Number(words[^1]))
           orderby note.At
           select note,
    ];

    /// <summary>Creates the nodes, but starts none.</summary>
    /// <param name="engine">What elects the leader.</param>
    /// <param name="servers">Provides PostgreSQL.</param>
    /// <param name="settings">Environment variables, each as <c>name=value</c>.</param>
    /// <param name="programs">The programs of the first nodes.</param>
    public static async Task<LockTestProcessCluster> CreateAsync(
        Engine engine, DatabaseServersFixture servers, string[] settings, params string[] programs)
    {
        if (engine == Engine.Raft)
            return new LockTestProcessCluster(database: null, settings, programs);

        string database = $"{servers.Postgres};Database=locking_{Guid.NewGuid():N}";
        await using LedgerContext context = LedgerContext.Open(database);
        await context.Database.EnsureCreatedAsync(TestContext.Current.CancellationToken);
        return new LockTestProcessCluster(database, settings, programs);
    }

    /// <summary>Creates nodes that use etcd or Kubernetes, which the settings name.</summary>
    public static LockTestProcessCluster WithLeases(string[] settings, string[] wrapper) => new(database: null, settings, [], wrapper);

    /// <summary>Starts all nodes, and returns their leader.</summary>
    public Task<LedgerNodeProcess> StartAsync()
    {
        foreach (LedgerNodeProcess node in Nodes)
            node.Start();
        return LeaderAsync();
    }

    /// <summary>Starts a further node, which joins the others.</summary>
    public LedgerNodeProcess Join(string? flag = null)
    {
        string endpoint = $"http://127.0.0.1:{FreePorts.Choose(1)[0]}";
        Dictionary<string, string> settings = new(_settings);
        if (!settings.ContainsKey("Database"))
            settings["Cluster__JoinsExisting"] = "true";
        if (flag is not null)
            settings[flag] = "true";
        LedgerNodeProcess node = new(endpoint, LogOf(endpoint), settings);
        Nodes = [.. Nodes, node];
        node.Start();
        return node;
    }

    public Task<LedgerNodeProcess> LeaderAsync(LedgerNodeProcess? except = null) =>
        LedgerProcessCluster.FindLeaderAsync(Nodes, except);

    public LedgerNodeProcess[] Except(LedgerNodeProcess node) => [.. Nodes.Where(other => other != node)];

    /// <summary>Lets a node take a lock and keep it.</summary>
    public async Task HoldAsync(LedgerNodeProcess node, string name)
    {
        Assert.True(await node.PostAsync($"/hold/{name}/0"));
        await AwaitAsync("held", name);
    }

    /// <summary>Lets PostgreSQL end the sessions of all nodes.</summary>
    public async Task EndSessionsAsync()
    {
        await using LedgerContext context = LedgerContext.Open(_settings["Database"]);
        await context.Database.ExecuteSqlAsync(
            $"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()",
            TestContext.Current.CancellationToken);
    }

    public Task OrderImportAsync() =>
        File.WriteAllTextAsync(Path.Combine(_folder, "import"), "", TestContext.Current.CancellationToken);

    public Note[] Find(string what, string name) => [.. Notes.Where(note => note.What == what && note.Name == name)];

    public Task AwaitAsync(string what, string name, int times = 1) =>
        Poll.UntilAsync($"{name} is {what} {times} times", () => Task.FromResult(Find(what, name).Length >= times));

    public Task<string> ReadLogAsync(LedgerNodeProcess node) => File.ReadAllTextAsync(LogOf(node.Endpoint));

    public Task AwaitLogAsync(LedgerNodeProcess node, string text) => Poll.UntilAsync(
        $"the log says '{text}'", async () => (await ReadLogAsync(node)).Contains(text, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        foreach (LedgerNodeProcess node in Nodes)
            await node.DisposeAsync();
        LedgerProcessCluster.KeepLogs(_folder);
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private string LogOf(string endpoint) => Path.Combine(_folder, $"{new Uri(endpoint).Port}.log");

    /// <summary>Copies the program, and replaces the libraries of Catga by those of a clone.</summary>
    private string ProgramOf(string? clone)
    {
        const string Program = "LedgerNode.dll";
        if (clone is null)
            return Program;

        string copy = Directory.CreateDirectory(Path.Combine(_folder, $"{Guid.NewGuid():N}")).FullName;
        foreach (string file in Directory.GetFiles(AppContext.BaseDirectory))
        {
            string name = Path.GetFileName(file);
            string built = Path.Combine(
                clone, "src", Path.GetFileNameWithoutExtension(file), "bin", "Release", "net11.0", name);
            File.Copy(File.Exists(built) ? built : file, Path.Combine(copy, name));
        }

        return Path.Combine(copy, Program);
    }
}

/// <summary>Something that happened in a process, at a timestamp of the machine.</summary>
internal sealed record Note(long At, string What, string Name, long Token);
