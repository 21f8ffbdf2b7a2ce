using Catga.Cluster.Telemetry;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting;
using Catga.TestKit.Clocks;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Telemetry;

public sealed class NodeGaugeTests
{
    private readonly string _endpoint = FreePortFinder.Endpoints(1)[0];
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public async Task The_time_without_a_leader_counts_from_the_loss_and_ends_with_the_next_leader()
    {
        await using HttpNodeWithFakeRaft node = await HttpNodeWithFakeRaft.StartAsync(_endpoint, UseClock);
        node.Host.Leads(term: 1);
        _clock.Advance(TimeSpan.FromSeconds(30));

        node.Host.Loses();
        _clock.Advance(TimeSpan.FromSeconds(6));
        double? withoutLeader = Read(ClusterTelemetry.LeaderAbsence);
        node.Host.Leads(term: 2);

        Assert.Equal(6, withoutLeader);
        Assert.Equal(0, Read(ClusterTelemetry.LeaderAbsence));
    }

    [Fact]
    public async Task The_state_size_includes_only_the_folder_of_this_node()
    {
        const int Megabyte = 1 << 20;
        DirectoryInfo state = Directory.CreateTempSubdirectory("catga-state-");
        await using (InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(
            [_endpoint], builder => builder.Configuration["Cluster:PersistentStatePath"] = state.FullName))
        {
            await cluster.LeaderAsync();
            DirectoryInfo own = Assert.Single(state.GetDirectories());
            double before = Read(ClusterTelemetry.StateSize)!.Value;

            await WriteAsync(own.CreateSubdirectory("more"), Megabyte);
            await WriteAsync(state.CreateSubdirectory("other-node"), 4 * Megabyte);

            Assert.True(before > 0);
            Assert.InRange(Read(ClusterTelemetry.StateSize)!.Value - before, Megabyte, 2 * Megabyte);
        }

        TemporaryFolder.Delete(state.FullName);

        static Task WriteAsync(DirectoryInfo folder, int size) =>
            File.WriteAllBytesAsync(Path.Combine(folder.FullName, "file"), new byte[size]);
    }

    [Theory]
    [InlineData("server")]
    [InlineData("client")]
    public async Task A_certificate_is_measured_and_causes_a_warning_only_in_its_last_week(string usage)
    {
        using NodeCertificateFixture expiring = new();
        using NodeCertificateFixture other = new();
        _clock.Advance(TimeProvider.System.GetUtcNow() - _clock.GetUtcNow());
        expiring.Renew(daysUntilEnd: 8);
        other.Renew(daysUntilEnd: 8);
        await using HttpNodeWithFakeRaft node = await HttpNodeWithFakeRaft.StartAsync(_endpoint.Replace("http:", "https:"), builder =>
        {
            UseClock(builder);
            CertificateFile server = (usage == "server" ? expiring : other).Open();
            builder.WebHost.UseKestrelHttpsConfiguration()
                .ConfigureKestrel(kestrel => kestrel.ConfigureHttpsDefaults(server.ApplyTo));
            if (usage == "client")
                builder.Services.Configure<RaftHostOptions>(host => host.Tls.CertificateFile = expiring.Open());
        });
        await Poll.UntilAsync("the first check", () => DaysLeft("server") == 8);
        string[] early = Warnings();

        expiring.Renew(daysUntilEnd: 1);
        _clock.Advance(TimeSpan.FromMinutes(10));
        await Poll.UntilAsync("the warning", () => Warnings().Length > 0);

        Assert.Empty(early);
        Assert.Equal(1, DaysLeft(usage));
        Assert.StartsWith("Warning: CATGA3260: This node's certificate 'CN=node'", Assert.Single(Warnings()));

        double DaysLeft(string usage) => Math.Round(
            Read(ClusterTelemetry.CertificateValidity, $", {ClusterTelemetry.CertificateUsage}={usage}") / 86_400 ?? 0);

        string[] Warnings() => [.. node.Log.Lines.Where(line => line.Contains("is valid only until"))];
    }

    private void UseClock(WebApplicationBuilder builder) => builder.Services.AddSingleton<TimeProvider>(_clock);

    private double? Read(string gauge, string moreTags = "")
    {
        using MetricMeasurementRecorder measured = new(gauge);
        measured.Observe();
        string tags = $"{ClusterTelemetry.Node}={new Uri(_endpoint).Authority}{moreTags}";
        return measured.Taken.Where(each => each.Tags == tags).Select(each => (double?)each.Value).SingleOrDefault();
    }
}
