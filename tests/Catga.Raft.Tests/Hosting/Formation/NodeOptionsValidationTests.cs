using Catga.Raft.Hosting;

namespace Catga.Raft.Tests.Hosting.Formation;

public sealed class NodeOptionsValidationTests
{
    [Fact]
    public void Valid_options_pass() => Assert.Empty(Failures(_ => { }));

    [Fact]
    public void An_endpoint_that_is_not_a_URL_is_reported() => Assert.Equal(
        ["Cluster:LocalEndpoint is 'ftp://a/'; it must be an absolute http or https URL without a path, such as http://10.0.0.1:5001."],
        Failures(options => options.LocalEndpoint = new Uri("ftp://a")));

    [Fact]
    public void A_missing_endpoint_is_reported() => Assert.StartsWith(
        "Cluster:LocalEndpoint is missing",
        Assert.Single(Failures(options => options.LocalEndpoint = null)),
        StringComparison.Ordinal);

    [Fact]
    public void A_heartbeat_interval_that_is_too_long_for_the_election_timeout_is_reported_with_both_values() => Assert.Equal(
        ["Cluster:HeartbeatInterval is 00:00:00.1000000; it must be at most a third of Cluster:ElectionTimeout, which is "
            + "00:00:00.2000000."],
        Failures(options =>
        {
            options.HeartbeatInterval = TimeSpan.FromMilliseconds(100);
            options.ElectionTimeout = TimeSpan.FromMilliseconds(200);
        }));

    [Fact]
    public void A_heartbeat_interval_of_a_third_of_the_election_timeout_passes() => Assert.Empty(Failures(options =>
    {
        options.ElectionTimeout = TimeSpan.FromMilliseconds(500);
        options.HeartbeatInterval = options.ElectionTimeout / 3;
    }));

    [Fact]
    public void A_member_that_is_listed_twice_is_reported() => Assert.Equal(
        ["Cluster:Members contains http://b:5001 twice; each endpoint can be listed once."],
        Failures(options =>
        {
            options.Members.Add(new Uri("http://b:5001"));
            options.Members.Add(new Uri("http://B:5001/"));
        }));

    [Fact]
    public void Metadata_that_is_too_large_is_rejected_with_its_size() => Assert.Equal(
        ["Cluster:Metadata has 1028 bytes; all names and values together must have at most 1024."],
        Failures(options => options.Metadata["zone"] = new string('x', 1024)));

    [Fact]
    public void A_standby_node_needs_another_member_that_can_lead() => Assert.StartsWith(
        "Cluster:IsStandby is true, but Cluster:Members has no other node",
        Assert.Single(Failures(options => options.IsStandby = true)),
        StringComparison.Ordinal);

    [Fact]
    public void An_observer_cannot_be_a_standby_node() => Assert.StartsWith(
        "Cluster:IsStandby and Cluster:IsObserver are both true",
        Assert.Single(Failures(options =>
        {
            options.Members.Add(new Uri("http://b:5001"));
            (options.IsStandby, options.IsObserver) = (true, true);
        })),
        StringComparison.Ordinal);

    [Fact]
    public void A_short_secret_is_rejected_and_not_shown_in_the_error() => Assert.Equal(
        ["Cluster:Secret has 5 characters; it must have at least 16."],
        Failures(options => options.Secret = "abcde"));

    [Fact]
    public void A_path_that_cannot_be_written_is_reported_with_the_reason()
    {
        string belowAFile = Path.Combine(typeof(NodeOptionsValidationTests).Assembly.Location, "state");

        string failure = Assert.Single(Failures(options => options.PersistentStatePath = belowAFile));

        Assert.StartsWith(
            $"Cluster:PersistentStatePath is {belowAFile}; it must be a writable folder: ",
            failure,
            StringComparison.Ordinal);
        Assert.False(failure.EndsWith("..", StringComparison.Ordinal), failure);
    }

    private static IEnumerable<string> Failures(Action<RaftHostOptions> change)
    {
        RaftHostOptions options = new() { LocalEndpoint = new Uri("http://a:5001"), Secret = "a secret of many letters" };
        change(options);
        return new RaftHostOptionsValidator("Cluster:").Validate(name: null, options).Failures ?? [];
    }
}
