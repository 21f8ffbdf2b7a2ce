using Catga.Cluster.Database.Tests.Notes;
using Catga.TestKit.Engines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Database.Tests.Etcd;

/// <summary>A node that uses an etcd cluster with several members, users and certificates.</summary>
[Trait("Suite", "Extended")]
public sealed class EtcdProductionSetupTests
{
    private const string Problem = "This node cannot read or update the cluster leases";

    private static readonly string[] User = ["Cluster:Etcd:User=shop", "Cluster:Etcd:Password=secret"];

    [Fact]
    public async Task A_node_with_a_password_leads_before_and_after_etcd_enables_authentication_and_after_a_restart()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        await using SingleNodeTestHost node = await StartAsync(etcd, User);
        await node.LeadsAsync();

        await etcd.RequireUsersAsync();
        await node.LeadsAsync();
        await etcd.KillAsync(0);
        await etcd.ContinueAsync(0);

        await node.LeadsAsync();
    }

    [Theory]
    [InlineData("user name is empty")]
    [InlineData("invalid user ID or password", "Cluster:Etcd:User=shop", "Cluster:Etcd:Password=wrong")]
    public async Task The_log_contains_the_error_from_etcd(string reason, params string[] settings)
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        await etcd.RequireUsersAsync();

        await using SingleNodeTestHost node = await StartAsync(etcd, settings);

        Assert.StartsWith($"Warning: {Problem}", await node.LogsAsync(reason));
    }

    [Theory]
    [InlineData("shop", false)]
    [InlineData("another name", true)]
    public async Task A_node_leads_with_a_client_certificate_and_users(string commonName, bool hasPassword)
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync(usesTls: true);
        await etcd.RequireUsersAsync();

        await using SingleNodeTestHost node = await StartAsync(etcd, [.. FilesOf(etcd, commonName), .. hasPassword ? User : []]);

        await node.LeadsAsync();
    }

    [Fact]
    public async Task The_log_explains_why_a_certificate_is_not_accepted()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync(usesTls: true);
        await etcd.RequireUsersAsync();

        await using SingleNodeTestHost stranger = await StartAsync(etcd, FilesOf(etcd, "stranger"));
        await using SingleNodeTestHost withoutAuthority = await StartAsync(etcd, FilesOf(etcd, "shop")[1..]);

        Assert.Contains(Problem, await stranger.LogsAsync("permission denied"));
        Assert.Contains(Problem, await withoutAuthority.LogsAsync("remote certificate is invalid"));
    }

    [Fact]
    public async Task A_node_leads_with_a_client_certificate_in_its_own_handler()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync(usesTls: true);
        await etcd.RequireUsersAsync();
        await using SingleNodeTestHost node = new(services => services.AddEtcdEngine(etcd.Addresses[0], "shop")
            .AddHttpClient("CatgaEtcd").ConfigurePrimaryHttpMessageHandler(() => etcd.CreateHandler("shop")));

        await node.StartAsync();

        await node.LeadsAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_leads_when_its_etcd_member_stops_or_hangs(bool hangs)
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync(count: 3);
        await using SingleNodeTestHost node = await StartAsync(etcd);
        await node.LeadsAsync();

        if (hangs)
            etcd.Pause(0);
        else
            await etcd.KillAsync(0);

        await node.LeadsAsync();
    }

    [Theory]
    [InlineData("http", "Cluster:Etcd:Password", "Cluster:Etcd:User=shop")]
    [InlineData("https", "KeyFile", "Cluster:Etcd:CertificateFile=client.crt")]
    [InlineData("https", "missing.crt", "Cluster:Etcd:AuthorityFile=missing.crt")]
    [InlineData("http", "does not use https", "Cluster:Etcd:AuthorityFile=authority.crt")]
    public async Task Invalid_settings_stop_startup(string scheme, string reason, string setting)
    {
        OptionsValidationException refusal = await Assert.ThrowsAsync<OptionsValidationException>(async () =>
        {
            await using SingleNodeTestHost node = new(services => services.AddEtcdEngine($"{scheme}://127.0.0.1:1", "shop"), setting);
            await node.StartAsync();
        });

        Assert.Contains(reason, refusal.Message);
    }

    private static string[] FilesOf(EtcdTestCluster etcd, string commonName)
    {
        (string certificate, string key) = etcd.Certificates!.Issue(commonName);
        return
        [
            $"Cluster:Etcd:AuthorityFile={etcd.Certificates.File}", $"Cluster:Etcd:CertificateFile={certificate}",
            $"Cluster:Etcd:KeyFile={key}",
        ];
    }

    private static async Task<SingleNodeTestHost> StartAsync(EtcdTestCluster etcd, params string[] settings)
    {
        SingleNodeTestHost node = new(services => services.AddEtcdEngine(string.Join(',', etcd.Addresses), "shop"), settings);
        await node.StartAsync();
        return node;
    }
}
