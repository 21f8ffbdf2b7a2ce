using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>The proxy of the environment applies to a whole process, so this test starts one.</summary>
[Trait("Kind", "RealTime")]
public sealed class EnvironmentHttpProxyTests
{
    [Fact]
    public async Task A_node_names_the_proxy_that_its_requests_fail_through_but_not_its_password()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("catga-proxy-");
        string log = Path.Combine(folder.FullName, "node.log");
        IReadOnlyList<int> ports = FreePorts.Choose(3);
        string proxy = $"http://ada:hidden@127.0.0.1:{ports[2]}";
        await using (ExampleNodeProcess node = new($"http://127.0.0.1:{ports[0]}", log, new Dictionary<string, string>
        {
            ["Cluster__Secret"] = "a secret that all nodes share",
            ["Cluster__Members__0"] = $"http://127.0.0.1:{ports[1]}",
            ["http_proxy"] = proxy,
            ["HTTP_PROXY"] = proxy,
            ["no_proxy"] = "",
            ["NO_PROXY"] = "",
        }))
        {
            node.Start();

            await Poll.UntilAsync("the warning", async () => File.Exists(log)
                && (await File.ReadAllTextAsync(log)).Contains($"through the proxy 127.0.0.1:{ports[2]}. If HTTP_PROXY"));
        }

        Assert.DoesNotContain("hidden", await File.ReadAllTextAsync(log, TestContext.Current.CancellationToken));
        folder.Delete(recursive: true);
    }
}
