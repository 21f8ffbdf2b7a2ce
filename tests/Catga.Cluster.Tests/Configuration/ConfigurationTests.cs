using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting;
using Catga.TestKit.Processes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Tests.Configuration;

public sealed class ConfigurationTests
{
    private static readonly Dictionary<string, string?> Guide = new()
    {
        ["Cluster:LocalNodeEndpoint"] = "http://localhost:5000",
        ["Cluster:Members:0"] = "http://localhost:5001",
        ["Cluster:Members:1"] = "http://localhost:5002",
        ["Cluster:ElectionTimeout"] = "00:00:00.150",
        ["Cluster:HeartbeatInterval"] = "00:00:00.050",
        ["Cluster:PersistentStatePath"] = "./obj/raft-state",
    };

    [Fact]
    public void The_settings_of_the_guide_are_read()
    {
        RaftClusterConfiguration read = RaftClusterConfiguration.FromConfiguration(Configured(Guide));

        Assert.Equal("http://localhost:5000", read.LocalNodeEndpoint);
        Assert.Equal(["http://localhost:5001", "http://localhost:5002"], read.Members);
        Assert.Equal(TimeSpan.FromMilliseconds(150), read.ElectionTimeout);
        Assert.Equal(TimeSpan.FromMilliseconds(50), read.HeartbeatInterval);
        Assert.Equal("./obj/raft-state", read.PersistentStatePath);
    }

    [Fact]
    public void Missing_settings_have_the_documented_defaults()
    {
        RaftClusterConfiguration read = RaftClusterConfiguration.FromConfiguration(Configured([]));

        Assert.Equal(
            (TimeSpan.FromMilliseconds(150), TimeSpan.FromMilliseconds(50), null, null),
            (read.ElectionTimeout, read.HeartbeatInterval, read.PersistentStatePath, read.Secret));
    }

    [Fact]
    public void The_settings_reach_the_Raft_host_options()
    {
        RaftHostOptions host = Build(new(Guide)
        {
            ["Cluster:NodeId"] = "node0",
            ["Cluster:Secret"] = "a secret of many letters",
            ["Cluster:Standby"] = "true",
            ["Cluster:Metadata:zone"] = "west",
        }).GetRequiredService<IOptions<RaftHostOptions>>().Value;

        Assert.Equal(("node0", new Uri("http://localhost:5000")), (host.NodeId, host.LocalEndpoint));
        Assert.Equal([new Uri("http://localhost:5001"), new Uri("http://localhost:5002")], host.Members);
        Assert.Equal(("a secret of many letters", "./obj/raft-state"), (host.Secret, host.PersistentStatePath));
        Assert.Equal((true, false, "west"), (host.IsStandby, host.IsObserver, host.Metadata["zone"]));
    }

    [Fact]
    public void A_node_without_settings_has_a_name_without_a_port() =>
        Assert.Equal("localhost", Build([]).GetRequiredService<IOptions<RaftHostOptions>>().Value.NodeId);

    [Fact]
    public void A_node_without_a_name_keeps_its_earlier_name_if_its_state_is_stored_under_that_name()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("catga-state-");
        folder.CreateSubdirectory("localhost%3a80");

        RaftHostOptions host = Build(new() { ["Cluster:PersistentStatePath"] = folder.FullName })
            .GetRequiredService<IOptions<RaftHostOptions>>().Value;
        TemporaryFolder.Delete(folder.FullName);

        Assert.Null(host.NodeId);
    }

    [Fact]
    public void JoinCluster_takes_precedence_over_the_configuration()
    {
        IServiceCollection services = new ServiceCollection().AddSingleton(Configured(Guide));
        services.UseInMemoryConfigurationStorage().JoinCluster("http://localhost:7000", ["http://localhost:7001"]);

        RaftHostOptions host = services.AddCatgaCluster().BuildServiceProvider()
            .GetRequiredService<IOptions<RaftHostOptions>>().Value;

        Assert.Equal(new Uri("http://localhost:7000"), host.LocalEndpoint);
        Assert.Equal([new Uri("http://localhost:7001")], host.Members);
    }

    [Fact]
    public void UseInMemoryConfigurationStorage_and_JoinCluster_store_settings_for_every_engine()
    {
        IServiceCollection services = new ServiceCollection().AddSingleton(Configured(Guide));
        services.UseInMemoryConfigurationStorage().JoinCluster("http://localhost:7000", ["http://localhost:7001"]);

        RaftClusterConfiguration settings = services.AddCatgaCluster().BuildServiceProvider()
            .GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;

        Assert.Equal(("http://localhost:7000", true), (settings.LocalNodeEndpoint, settings.KeepMembersInMemory));
    }

    [Theory]
    [InlineData("LocalNodeEndpoint", "", "Cluster:LocalNodeEndpoint is missing; it must be the http or https URL")]
    [InlineData("LocalNodeEndpoint", "localhost:5000",
        "Cluster:LocalNodeEndpoint is 'localhost:5000'; it must be an absolute http or https URL, like http://node1:5000.")]
    [InlineData("LocalNodeEndpoint", "http://localhost:5000/api", "it must have scheme, host and port only")]
    [InlineData("LocalNodeEndpoint", "http://0.0.0.0:5000", "it must specify a host that the other nodes can reach")]
    [InlineData("Members:0", "nonsense", "Cluster:Members:0 is 'nonsense'; it must be an absolute http or https URL")]
    [InlineData("Members:1", "http://LOCALHOST:5001",
        "Cluster:Members:1 is 'http://LOCALHOST:5001'; it must be listed once, but it duplicates Cluster:Members:0.")]
    [InlineData("Members", "http://a:1,http://b:1", "Cluster:Members is 'http://a:1,http://b:1'; it must be a list")]
    [InlineData("ElectionTimeout", "150ms", "Cluster:ElectionTimeout is '150ms'; it must be a time span, such as 00:00:00.150.")]
    [InlineData("ElectionTimeout", "00:00:00", "Cluster:ElectionTimeout is 00:00:00; it must be more than zero")]
    [InlineData("HeartbeatInterval", "00:00:00",
        "Cluster:HeartbeatInterval is 00:00:00; it must be more than zero and at most 00:01:00.")]
    [InlineData("NodeId", "../elsewhere", "Cluster:NodeId is '../elsewhere'; it must have 1 to 100")]
    [InlineData("Secret", "short", "Cluster:Secret has 5 characters; it must have at least 16.")]
    [InlineData("Metadata:public-address", "node1.example.com",
        "Cluster:Metadata:public-address is 'node1.example.com'; it must be an absolute http or https URL")]
    [InlineData("AllowedNetworks:0", "10.0.0.1",
        "Cluster:AllowedNetworks:0 is '10.0.0.1'; it must be in CIDR notation")]
    [InlineData("KeepMembersInMemory", "perhaps", "Cluster:KeepMembersInMemory is 'perhaps'; it must be true or false.")]
    [InlineData("Forwarding:AttemptTimeout", "00:01:00",
        "Cluster:Forwarding:AttemptTimeout is 00:01:00; it must be more than zero and at most Cluster:Forwarding:Timeout")]
    [InlineData("Membership:DemoteAfter", "00:00:00", "Cluster:Membership:DemoteAfter is 00:00:00; it must be more than zero")]
    [InlineData("Membership:MinVoters", "0", "Cluster:Membership:MinVoters is 0; it must be 1 or more.")]
    [InlineData("Member:0", "http://localhost:5001",
        "Cluster:Member is not a setting. Did you mean Cluster:Members?")]
    [InlineData("LocalNodeEndpiont", "http://localhost:5000",
        "Cluster:LocalNodeEndpiont is not a setting. Did you mean Cluster:LocalNodeEndpoint?")]
    [InlineData("Forwarding:TimeOuts", "00:00:30",
        "Cluster:Forwarding:TimeOuts is not a setting. Did you mean Cluster:Forwarding:Timeout?")]
    [InlineData("HandOverTimeout", "60", "Cluster:HandOverTimeout is '60'; it must be a time span, such as 00:00:00.150.")]
    [InlineData("HandOverTimeout", "24:00:00", "Cluster:HandOverTimeout is '24:00:00'; it must be a time span")]
    [InlineData("HandOverTimeout", "2.00:00:00",
        "Cluster:HandOverTimeout is 2.00:00:00; it must be zero or more, and at most 01:00:00.")]
    [InlineData("Membership:CheckInterval", "60", "Cluster:Membership:CheckInterval is '60'; it must be a time span")]
    [InlineData("Membership:DemoteAfter", "500.00:00:00",
        "Cluster:Membership:DemoteAfter is 500.00:00:00; it must be more than zero, and at most 365.00:00:00.")]
    [InlineData("Members:0", "http://127.0.0.1:5000",
        "Cluster:Members:0 is 'http://127.0.0.1:5000'; it must be written like Cluster:LocalNodeEndpoint "
        + "(http://localhost:5000), because it is the same node and would count twice.")]
    [InlineData("PersistentStatePath", "~/orders", "Cluster:PersistentStatePath is '~/orders'; it must be a literal path")]
    [InlineData("PersistentStatePath", "$HOME/orders", "it must be a literal path, because Catga does not expand ~ or variables")]
    [InlineData("PersistentStatePath", @"%TEMP%\orders", "it must be a literal path, because Catga does not expand ~ or variables")]
    [InlineData("Secret", "                    ", "Cluster:Secret is only whitespace; it must be a random string.")]
    [InlineData("Forwarding:MaxRetries", "many", "Cluster:Forwarding:MaxRetries is 'many'; it must be a whole number.")]
    public async Task An_invalid_setting_stops_startup_with_its_key_its_value_and_the_allowed_values(
        string setting, string value, string sentence)
    {
        ServiceProvider services = Build(new(Guide) { [$"Cluster:{setting}"] = value });

        OptionsValidationException wrong = await Assert.ThrowsAsync<OptionsValidationException>(() => ValidateAsync(services));

        Assert.Contains(sentence, wrong.Message);
    }

    [Theory]
    [InlineData("1.12:00:00", 36)]
    [InlineData("1:12:00:00", 36)]
    [InlineData("23:00:00", 23)]
    public void A_time_span_can_include_days(string text, int hours)
    {
        RaftClusterConfiguration read = RaftClusterConfiguration.FromConfiguration(
            Configured(new(Guide) { ["Cluster:Membership:RemoveAfter"] = text }));

        Assert.Equal(TimeSpan.FromHours(hours), read.Membership.RemoveAfter);
    }

    [Fact]
    public async Task Unknown_settings_in_the_section_stop_the_startup()
    {
        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(() => HttpNodeWithFakeRaft.StartAsync(
            FreePortFinder.Endpoints(1)[0], builder => builder.Configuration["Cluster:Region"] = "north"));

        Assert.Contains("CATGA7002", failure.Message);
        Assert.Contains("Cluster:Region", failure.Message);
    }

    [Fact]
    public async Task The_error_for_a_path_with_a_tilde_names_the_folder_that_holds_the_existing_data()
    {
        DirectoryInfo former = Directory.CreateDirectory($"~{Guid.NewGuid():N}");
        ServiceProvider services = Build(new(Guide) { ["Cluster:PersistentStatePath"] = former.Name });

        OptionsValidationException wrong = await Assert.ThrowsAsync<OptionsValidationException>(() => ValidateAsync(services));

        former.Delete();
        Assert.Contains($"Move the existing data from {former.FullName} to that path.", wrong.Message);
    }

    [Fact]
    public async Task Two_nodes_can_use_the_same_port_on_different_addresses()
    {
        ServiceProvider services = Build(new(Guide)
        {
            ["Cluster:LocalNodeEndpoint"] = "http://127.0.0.1:5000", ["Cluster:Members:0"] = "http://127.0.0.2:5000",
        });

        await ValidateAsync(services);
    }

    [Fact]
    public async Task A_heartbeat_interval_of_a_third_of_the_election_timeout_is_accepted()
    {
        ServiceProvider services = Build(new(Guide)
        {
            ["Cluster:ElectionTimeout"] = "00:00:00.5000000",
            ["Cluster:HeartbeatInterval"] = "00:00:00.1666667",
        });

        await ValidateAsync(services);
    }

    [Fact]
    public async Task A_node_that_others_can_reach_needs_a_secret()
    {
        Dictionary<string, string?> reachable = new(Guide) { ["Cluster:LocalNodeEndpoint"] = "http://node0:5000" };

        Assert.Contains(
            "Cluster:Secret is missing",
            (await Assert.ThrowsAsync<OptionsValidationException>(() => ValidateAsync(Build(reachable)))).Message);
        Assert.NotNull(Build(new(reachable) { ["Cluster:Secret"] = "a secret of many letters" })
            .GetRequiredService<IOptions<RaftClusterConfiguration>>().Value);
    }

    private static Task ValidateAsync(ServiceProvider services) =>
        services.GetRequiredService<IAsyncStartupValidator>().ValidateAsync(TestContext.Current.CancellationToken);

    private static IConfiguration Configured(Dictionary<string, string?> settings) =>
        new ConfigurationBuilder().AddInMemoryCollection(settings).Build();

    private static ServiceProvider Build(Dictionary<string, string?> settings) =>
        new ServiceCollection()
            .AddSingleton(Configured(settings))
            .AddLogging()
            .AddCatgaCluster()
            .BuildServiceProvider();
}
