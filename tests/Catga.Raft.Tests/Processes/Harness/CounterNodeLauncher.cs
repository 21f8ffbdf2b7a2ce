using System.Diagnostics;
using System.Reflection;
using Catga.Raft.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Raft.Tests.Processes.Harness;

/// <summary>
/// Runs the counter node with internal options, which simulate another version or a node that has run for a long time.
/// The node's slim builder ignores hosting startups, so this class observes the event that WebApplicationFactory uses.
/// </summary>
internal sealed class CounterNodeLauncher : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public const string Verb = "counter-node";

    public static bool IsTestSetting(string argument) => argument.StartsWith("--Raft:Test", StringComparison.Ordinal);

    public static int Run(string[] arguments)
    {
        using IDisposable subscription = DiagnosticListener.AllListeners.Subscribe(new CounterNodeLauncher());
        return (int)Assembly.Load("CounterNode").EntryPoint!.Invoke(obj: null, [arguments])!;
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name is "Microsoft.Extensions.Hosting")
            _ = value.Subscribe(this);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilding", Value: IHostBuilder builder })
            builder.ConfigureServices(services => services.AddOptions<RaftHostOptions>().Configure<IConfiguration>(Apply));
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }

    private static void Apply(RaftHostOptions options, IConfiguration configuration)
    {
        options.SupportedFeatureLevel = configuration.GetValue("Raft:TestFeatureLevel", options.SupportedFeatureLevel);
        options.IsSlowAfterStart = !configuration.GetValue("Raft:TestRunsLong", defaultValue: false);
    }
}
