using System.Net;
using System.Text;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>How the node endpoint responds to unauthenticated callers and to tampered requests.</summary>
public sealed class ForwardingAuthenticationTests
{
    [Fact]
    public async Task A_signed_request_gets_a_signed_response()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);

        ForwardedCommandResponse answer = await requests.AskOneAsync(RawNodeRequestSender.Command());

        Assert.Equal(ForwardedOutcome.Succeeded, answer.Outcome);
        Assert.Equal("\"ordered tea\"", Encoding.UTF8.GetString(answer.Value!.Value.Span));
    }

    [Theory]
    [InlineData("no proof")]
    [InlineData("nonsense")]
    [InlineData("wrong proof")]
    [InlineData("foreign node")]
    [InlineData("changed counter")]
    [InlineData("changed body")]
    public async Task A_caller_without_a_valid_signature_gets_401_and_an_empty_body(string attack)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests =
            new(nodes.Leader, attack == "foreign node" ? "the secret of another cluster" : HttpNodeWithFakeRaft.Secret);
        byte[] body = RawNodeRequestSender.Write(RawNodeRequestSender.Command());
        string header = requests.Proof.SignRequest(nodes.Leader.Number, body);

        using HttpResponseMessage response = await requests.PostAsync(
            attack == "changed body" ? RawNodeRequestSender.Write(RawNodeRequestSender.Command()) : body,
            attack switch
            {
                "no proof" => null,
                "nonsense" => "a b c",
                "wrong proof" => header[..^RequestSigner.Length] + new string('0', RequestSigner.Length),
                "changed counter" => header.Replace(" 1 ", " 2 ", StringComparison.Ordinal),
                _ => header,
            });

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Equal("", await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        Assert.False(response.Headers.Contains(RequestSigner.Header));
        Assert.Empty(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_replayed_request_is_rejected()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);
        byte[] body = RawNodeRequestSender.Write(RawNodeRequestSender.Command());
        string header = requests.Proof.SignRequest(nodes.Leader.Number, body);
        using HttpResponseMessage first = await requests.PostAsync(body, header);

        using HttpResponseMessage second = await requests.PostAsync(body, header);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Unauthorized), (first.StatusCode, second.StatusCode));
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_request_signed_for_another_process_is_rejected_with_the_number_of_the_current_process()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);
        byte[] body = RawNodeRequestSender.Write(RawNodeRequestSender.Command());
        string header = requests.Proof.SignRequest(nodes.Follower.Number, body);

        using HttpResponseMessage response = await requests.PostAsync(body, header);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Equal(nodes.Leader.Number, requests.Proof.ReadRefusal(response, header[^RequestSigner.Length..]));
        Assert.Empty(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task An_attacker_can_neither_flood_the_log_nor_lock_out_a_node()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender attacker = new(nodes.Leader, "a secret that was guessed");
        for (int attempt = 0; attempt < 100; attempt++)
            (await attacker.PostAsync([], attacker.Proof.SignRequest(nodes.Leader.Number, []))).Dispose();

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync();

        Assert.Equal("ordered tea", result.Value);
        Assert.InRange(nodes.Leader.Log.Lines.Count(line => line.Contains("its signature is invalid")), 1, 99);
    }

    [Fact]
    public async Task A_server_with_another_secret_at_the_leaders_address_gets_no_command()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);
        await using HttpNodeWithFakeRaft stranger = await HttpNodeWithFakeRaft.StartAsync(
            FreePortFinder.Endpoints(1)[0], builder => builder.Configuration["Cluster:Secret"] = "the secret of another cluster");
        stranger.Host.Leads(LeaderFollowerFixture.Term);
        nodes.Follower.Host.Follows(stranger.Endpoint, LeaderFollowerFixture.Term);

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync();

        Assert.Equal(ClusterErrorCodes.NoLeader, result.Error?.Code);
        Assert.Contains("did not authenticate", result.Error!.Message);
        Assert.Empty(stranger.CallLog.Lines);
    }

    [Theory]
    [InlineData("http://192.0.2.7:5000", true)]
    [InlineData("https://192.0.2.7:5000", false)]
    [InlineData("http://127.0.0.1:5000", false)]
    public async Task A_node_that_sends_commands_unencrypted_between_machines_warns(string endpoint, bool warns)
    {
        await using HttpNodeWithFakeRaft node = await HttpNodeWithFakeRaft.StartAsync(
            FreePortFinder.Endpoints(1)[0], builder => builder.Configuration["Cluster:LocalNodeEndpoint"] = endpoint);

        Assert.Equal(warns, node.Log.Lines.Any(line => line.Contains("Forwarded commands are sent unencrypted")));
    }
}
