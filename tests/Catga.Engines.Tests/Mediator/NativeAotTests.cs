using System.Diagnostics;
using System.Text.Json.Nodes;
using Catga.TestKit.Waiting;

namespace Catga.Engines.Tests.Mediator;

/// <summary>The application without dynamic code. <c>PublishAot</c> turns that off for <c>dotnet run</c> too.</summary>
[Trait("Kind", "RealTime")]
public sealed class NativeAotTests
{
    [Fact]
    public async Task Startup_names_the_behavior_that_Mediator_must_generate()
    {
        CancellationToken cancellationToken = TestContext.Current.CancellationToken;
        string program = Path.Combine(AppContext.BaseDirectory, "MediatorNode");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("catga-mediator-");
        string runtime = Path.Combine(folder.FullName, "native.runtimeconfig.json");
        JsonNode settings = JsonNode.Parse(await File.ReadAllTextAsync($"{program}.runtimeconfig.json", cancellationToken))!;
        settings["runtimeOptions"]!["configProperties"]!["System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported"] = false;
        await File.WriteAllTextAsync(runtime, settings.ToJsonString(), cancellationToken);

        using Process node = Process.Start(new ProcessStartInfo(
            "dotnet", ["exec", "--runtimeconfig", runtime, $"{program}.dll", "--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=None"])
        {
            UseShellExecute = false,
            RedirectStandardError = true,
            WorkingDirectory = folder.FullName,
        })!;
        try
        {
            Assert.Contains(
                "options.PipelineBehaviors = [typeof(LeaderBehavior<,>)]", await node.StandardError.ReadToEndAsync(cancellationToken).InTimeAsync());
        }
        finally
        {
            node.Kill();
            await node.WaitForExitAsync(CancellationToken.None);
            folder.Delete(recursive: true);
        }
    }
}
