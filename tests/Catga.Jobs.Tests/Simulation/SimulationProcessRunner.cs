using Catga.TestKit.Processes;

namespace Catga.Jobs.Tests.Simulation;

/// <summary>Runs a simulation in its own process, whose thread pool has one thread.</summary>
internal static class SimulationProcessRunner
{
    internal static async Task<string> RunAsync(string subject, params string[] options)
    {
        (int exitCode, string output) = await ExternalCommand.TryLongAsync(
            "dotnet", ["exec", typeof(Program).Assembly.Location, "simulate", "--subject", subject, .. options]);
        Assert.True(exitCode == 0, output);
        return output;
    }
}
