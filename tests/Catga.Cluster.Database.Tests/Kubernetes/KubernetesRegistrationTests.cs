using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.Kubernetes;
using Catga.Service;
using Catga.TestKit.Processes;
using k8s;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Kubernetes;

/// <summary>Mistakes that are found without an API server.</summary>
public sealed class KubernetesRegistrationTests
{
    [Theory]
    [InlineData("")]
    [InlineData("Shop")]
    [InlineData("shop.orders")]
    [InlineData("shop-")]
    [InlineData("a-name-with-sixty-four-characters-which-is-one-more-than-allowed")]
    public void A_name_that_Kubernetes_would_refuse_is_refused_at_once(string name)
    {
        ArgumentException refusal = Assert.Throws<ArgumentException>(() => new ServiceCollection().AddKubernetesEngine(name));

        Assert.StartsWith($"Kubernetes does not accept '{name}' as a name.", refusal.Message);
    }

    [Fact]
    public void A_second_engine_is_refused_in_either_order()
    {
        Action[] mistakes =
        [
            () => new ServiceCollection().AddKubernetesEngine("shop").AddDatabaseEngine(),
            () => new ServiceCollection().AddKubernetesEngine("shop").AddKubernetesEngine("billing"),
            () => new ServiceCollection().WithDatabase<NoteContext>().UseLeader().AddKubernetesEngine("shop"),
        ];

        Assert.All(mistakes, mistake =>
            Assert.StartsWith("Only one engine can elect", Assert.Throws<InvalidOperationException>(mistake).Message));
    }

    [Fact]
    public async Task A_configuration_without_a_namespace_stops_startup()
    {
        KubernetesClientConfiguration nowhere = new() { Host = "http://127.0.0.1:1" };

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
        {
            await using SingleNodeTestHost node = new(services => services.AddSingleton(nowhere).AddKubernetesEngine("shop"));
            await node.StartAsync();
        });

        Assert.Contains("Set KubernetesClientConfiguration.Namespace", refusal.Message);
    }

    // A process of its own, without the variables of a pod, so that the test reaches no cluster wherever it runs.
    [Fact]
    public async Task Outside_a_pod_the_startup_error_says_what_is_missing()
    {
        (int exitCode, string output) = await ExternalCommand.TryAsync(
            "env", "-u", "KUBERNETES_SERVICE_HOST", "-u", "KUBERNETES_SERVICE_PORT", "KUBECONFIG=/dev/null",
            "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "ReplicaNode.dll"),
            "Setup=Kubernetes", "Database=Host=/nowhere", "urls=http://127.0.0.1:1");

        Assert.NotEqual(0, exitCode);
        Assert.Contains("AddKubernetesEngine() found no service account", output);
    }
}
