using System.Collections.Concurrent;
using Catga.TestKit.Databases;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Runs scenarios on one build of Catga.</summary>
/// <param name="libraries">The build.</param>
/// <param name="servers">The database servers.</param>
/// <param name="provider"><see cref="Sqlite"/> or <see cref="Postgres"/>.</param>
/// <param name="typeSuffix">What to append to the name of each type of the application.</param>
internal sealed class ScenarioRunner(CatgaAssemblies libraries, DatabaseServersFixture servers, string provider, string? typeSuffix = null)
    : IAsyncDisposable
{
    internal const string Sqlite = "SQLite";
    internal const string Postgres = "PostgreSQL";

    private static readonly ConcurrentDictionary<(CatgaAssemblies Libraries, string? TypeSuffix), Type> Compiled = new();

    private readonly Dictionary<Placement, IInterpreter> _interpreters = [];

    public async ValueTask DisposeAsync()
    {
        foreach (IInterpreter interpreter in _interpreters.Values)
            await interpreter.DisposeAsync();
    }

    internal async Task<Outcome> RunAsync(Scenario scenario, Placement placement = Placement.SingleNode)
    {
        Placement key = placement == Placement.Follower ? Placement.Leader : placement;
        if (!_interpreters.TryGetValue(key, out IInterpreter? interpreter))
        {
            interpreter = await StartAsync(NameDatabase(), placement);
            _interpreters.Add(key, interpreter);
        }

        return await RunAsync(interpreter, scenario, placement);
    }

    private async Task<Outcome> RunAsync(IInterpreter interpreter, Scenario scenario, Placement placement)
    {
        try
        {
            return await interpreter.RunAsync(scenario, isOnFollower: placement == Placement.Follower)
                .WaitAsync(TimeSpan.FromMinutes(2), TimeProvider.System);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException(
                $"The scenario didn't complete on {libraries.Root} ({placement}).\n{ScenarioFormatter.Of(scenario)}",
                failure);
        }
    }

    private async Task<IInterpreter> StartAsync(string connection, Placement placement)
    {
        var interpreter = (IInterpreter)Activator.CreateInstance(Compiled.GetOrAdd((libraries, typeSuffix), Compile))!;
        try
        {
            await interpreter.StartAsync(connection, hasFollower: placement is Placement.Leader or Placement.Follower);
            return interpreter;
        }
        catch
        {
            await interpreter.DisposeAsync();
            throw;
        }
    }

    private string NameDatabase() => provider == Postgres
        ? $"{servers.Postgres};Database=d{Guid.NewGuid():N}"
        : $"Data Source={Path.Combine(servers.Folder, $"{Guid.NewGuid():N}")}";

    private static Type Compile((CatgaAssemblies Libraries, string? TypeSuffix) build)
    {
        string folder =
            Path.Combine(Release.Repository, "tests", "Catga.Compatibility.Tests", "Differential", "Samples");
        byte[] assembly =
            ApplicationCompiler.Compile(build.Libraries, Directory.GetFiles(folder, "*.cs"), build.TypeSuffix);
        return build.Libraries.Load(assembly).GetTypes().Single(typeof(IInterpreter).IsAssignableFrom);
    }
}

/// <summary>The host on which the caller of a scenario runs.</summary>
internal enum Placement
{
    SingleNode,

    /// <summary>The leader of two replicas.</summary>
    Leader,

    /// <summary>The other replica, which forwards commands over HTTP.</summary>
    Follower,
}
