using k8s.Models;

namespace OrderSystem.Tests.Deployment;

public sealed class KubernetesManifestTests
{
    private static readonly string Content = File.ReadAllText(DeploymentFiles.Kubernetes);

    private readonly IReadOnlyList<object> _objects = DeploymentFiles.Parse(Content);

    [Fact]
    public void A_field_that_Kubernetes_does_not_know_is_reported()
    {
        string misspelled = Content.Replace("podManagementPolicy", "podManagementPolice", StringComparison.Ordinal);

        Assert.ThrowsAny<Exception>(() => DeploymentFiles.Parse(misspelled));
    }

    [Fact]
    public void Each_pod_has_the_address_that_the_other_pods_and_the_DNS_records_have()
    {
        V1StatefulSet nodes = _objects.OfType<V1StatefulSet>().Single();
        V1Service service = _objects.OfType<V1Service>().Single(each => each.Name() == nodes.Spec.ServiceName);
        V1ServicePort port = service.Spec.Ports.Single();
        string domain = $"{service.Name()}.shops.svc.cluster.local";

        IReadOnlyList<IReadOnlyDictionary<string, string>> pods = DeploymentFiles.ReadPods(nodes);

        Assert.Equal(("None", true), (service.Spec.ClusterIP, service.Spec.PublishNotReadyAddresses));
        Assert.Equal(3, pods.Count);
        foreach ((int index, IReadOnlyDictionary<string, string> pod) in pods.Index())
        {
            string address = $"http://{nodes.Name()}-{index}.{domain}:{port.Port}";
            Assert.Equal(address, pod["Cluster__LocalNodeEndpoint"]);
            Assert.All(pods, other => Assert.Equal(address, other[$"Cluster__Members__{index}"]));
            Assert.Equal($"_{port.Name}._tcp.{domain}", pod["Cluster__Membership__DnsService"]);
        }
    }

    [Theory]
    [InlineData("order-system.yml")]
    [InlineData("deployment.yml")]
    public void Startup_may_take_minutes_before_the_liveness_probe_applies(string file)
    {
        string path = Path.Combine(Path.GetDirectoryName(DeploymentFiles.Kubernetes)!, file);

        V1Container container = DeploymentFiles.Parse(File.ReadAllText(path))
            .Select(each => (each as V1StatefulSet)?.Spec.Template ?? (each as V1Deployment)?.Spec.Template)
            .OfType<V1PodTemplateSpec>().Single().Spec.Containers.Single();

        Assert.Equal(container.LivenessProbe.HttpGet.Path, container.StartupProbe?.HttpGet.Path);
        Assert.Equal(600, container.StartupProbe!.PeriodSeconds * container.StartupProbe.FailureThreshold);
    }

    [Fact]
    public void Both_services_and_the_disruption_budget_select_the_pods()
    {
        IDictionary<string, string> labels = _objects.OfType<V1StatefulSet>().Single().Spec.Template.Metadata.Labels;

        Assert.Equal(2, _objects.OfType<V1Service>().Count());
        Assert.All(_objects.OfType<V1Service>(), service => Assert.Equal(labels, service.Spec.Selector));
        Assert.Equal(labels, _objects.OfType<V1PodDisruptionBudget>().Single().Spec.Selector.MatchLabels);
    }
}
