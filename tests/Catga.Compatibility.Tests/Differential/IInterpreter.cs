namespace Catga.Compatibility.Tests.Differential;

/// <summary>The application in <c>Samples</c>, compiled against one build of Catga.</summary>
public interface IInterpreter : IAsyncDisposable
{
    /// <summary>Creates the services and the database. The connection string selects the provider.</summary>
    Task InitializeAsync(string connection, int defaults);

    /// <summary>Resets the database and runs a scenario.</summary>
    Task<Outcome> RunAsync(Scenario scenario);
}
