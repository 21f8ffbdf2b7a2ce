using System.Collections.Concurrent;
using Catga.Compatibility.Tests.Programs;
using Catga.TestKit.Versions;
using Microsoft.CodeAnalysis;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Runs scenarios on one build of Catga, with a host and a database per version of the defaults.</summary>
internal sealed class Build(Libraries libraries, Servers servers, string provider) : IAsyncDisposable
{
    internal const string Sqlite = "SQLite";
    internal const string Postgres = "PostgreSQL";

    private static readonly ConcurrentDictionary<Libraries, Type> Compiled = new();

    private readonly Dictionary<int, IInterpreter> _interpreters = [];

    public async ValueTask DisposeAsync()
    {
        foreach (IInterpreter interpreter in _interpreters.Values)
            await interpreter.DisposeAsync();
    }

    internal async Task<Outcome> RunAsync(Scenario scenario)
    {
        if (!_interpreters.TryGetValue(scenario.Defaults, out IInterpreter? interpreter))
        {
            string connection = provider == Postgres
                ? $"{await servers.Postgres};Database=d{Guid.NewGuid():N}"
                : $"Data Source={Path.Combine(servers.CreateFolder(), "database")}";
            interpreter = (IInterpreter)Activator.CreateInstance(Compiled.GetOrAdd(libraries, Compile))!;
            _interpreters.Add(scenario.Defaults, interpreter);
            await interpreter.InitializeAsync(connection, scenario.Defaults);
        }

        try
        {
            return await interpreter.RunAsync(scenario).WaitAsync(TimeSpan.FromMinutes(2), TimeProvider.System);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException(
                $"The scenario didn't complete on {libraries.Root}.\n{ScenarioText.Of(scenario)}", failure);
        }
    }

    private static Type Compile(Libraries libraries)
    {
        string folder =
            Path.Combine(Release.Repository, "tests", "Catga.Compatibility.Tests", "Differential", "Samples");
        byte[] assembly =
            SampleProgram.Compile(libraries, Directory.GetFiles(folder, "*.cs"), OutputKind.DynamicallyLinkedLibrary);
        return libraries.Load(assembly, package: null).GetTypes().Single(typeof(IInterpreter).IsAssignableFrom);
    }
}
