using System.Net;
using System.Text;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>How a node responds to the commands of another node.</summary>
public sealed class CommandEndpointTests
{
    [Theory]
    [InlineData("System.Diagnostics.Process", """{"item":"tea"}""", "catga.unknown_message", "no handler for a request")]
    [InlineData(null, """{"item":7}""", "catga.unknown_message", "'item' has another type")]
    [InlineData(null, "null", "catga.invalid", "The body is not a valid PlaceOrder")]
    public async Task A_command_that_matches_no_message_type_is_not_executed(
        string? message, string body, string code, string sentence)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);
        ForwardedCommand command = RawNodeRequestSender.Command(body);

        ForwardedCommandResponse answer = await requests.AskOneAsync(command with { Message = message ?? command.Message });

        Assert.Equal((ForwardedOutcome.NotExecuted, code, false), (answer.Outcome, answer.Error?.Code, answer.MayRetry));
        Assert.Contains(sentence, answer.Error!.Message);
    }

    [Fact]
    public async Task A_body_that_is_not_an_array_of_commands_is_rejected()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);
        byte[] body = "{}"u8.ToArray();
        string header = requests.Proof.SignRequest(nodes.Leader.Number, body);

        using HttpResponseMessage response = await requests.PostAsync(body, header);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.NotNull(requests.Proof.ReadRefusal(response, header[^RequestSigner.Length..]));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(4L)]
    public async Task A_node_that_stores_no_replies_does_not_run_a_command_that_requires_a_stored_reply(long? begunTerm)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);

        ForwardedCommandResponse answer = await requests.AskOneAsync(
            RawNodeRequestSender.Command() with { RecordedSince = 7, BegunTerm = begunTerm });

        Assert.Equal(ForwardedOutcome.NotRecordable, answer.Outcome);
        Assert.Empty(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_command_over_the_limit_is_refused_and_the_others_in_its_request_are_not()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(
            builder => builder.Configuration["Cluster:Forwarding:MaxRequestBytes"] = "1024");
        using RawNodeRequestSender requests = new(nodes.Leader);
        string large = $$"""{"item":"{{new string('x', 1024)}}"}""";

        ForwardedCommandResponse[] answers = await requests
            .AskAsync(RawNodeRequestSender.Command(large), RawNodeRequestSender.Command())
            .OrderBy(answer => answer.Index)
            .ToArrayAsync();

        Assert.Equal(ClusterErrorCodes.TooLarge, answers[0].Error?.Code);
        Assert.Equal(ForwardedOutcome.Succeeded, answers[1].Outcome);
    }

    [Fact]
    public async Task A_response_over_the_size_limit_is_replaced_by_an_error_that_names_the_limit()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(
            builder => builder.Configuration["Cluster:Forwarding:MaxReplyBytes"] = "1024");

        CatgaResult<string> result =
            await nodes.Follower.Mediator.SendAsync(new PlaceOrder(new string('x', 2000))).InTimeAsync();

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, result.Error?.Code);
        Assert.Contains("MaxReplyBytes", result.Error!.Message);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_follower_responds_with_the_leader_and_its_term()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        nodes.Leader.Host.Follows("http://node9:5000", term: 8);
        using RawNodeRequestSender requests = new(nodes.Leader);

        ForwardedCommandResponse answer = await requests.AskOneAsync(RawNodeRequestSender.Command());

        Assert.Equal(
            (ForwardedOutcome.NotExecuted, ClusterErrorCodes.NotLeader, "http://node9:5000", 8),
            (answer.Outcome, answer.Error?.Code, answer.Leader, answer.Term));
    }

    [Fact]
    public async Task A_node_without_a_leader_responds_that_there_is_none()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        nodes.Leader.Host.Loses();
        using RawNodeRequestSender requests = new(nodes.Leader);

        ForwardedCommandResponse answer = await requests.AskOneAsync(RawNodeRequestSender.Command());

        Assert.Equal((ClusterErrorCodes.NoLeader, true), (answer.Error?.Code, answer.MayRetry));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slow_command_does_not_hold_up_the_others_in_its_request(bool blocksThread)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using RawNodeRequestSender requests = new(nodes.Leader);
        nodes.Leader.Parking.BlocksThread = blocksThread;
        nodes.Leader.Parking.Close();
        ForwardedCommand slow = RawNodeRequestSender.Command();
        ForwardedCommand fast = RawNodeRequestSender.Command("""{"count":1}""") with { Message = typeof(Restock).FullName! };

        List<int> order = [];
        await foreach (ForwardedCommandResponse answer in requests.AskAsync(slow, fast, slow with { CommandId = Guid.NewGuid() }))
        {
            Assert.Equal(ForwardedOutcome.Succeeded, answer.Outcome);
            order.Add(answer.Index);
            nodes.Leader.Parking.Open();
        }

        Assert.Equal((1, 3), (order[0], order.Count));
    }

    [Fact]
    public void A_request_body_is_readable_JSON()
    {
        ForwardedCommand command = RawNodeRequestSender.Command() with { CommandId = Guid.Empty, Caller = "ann" };

        string expected =
            "[{'commandId':'00000000-0000-0000-0000-000000000000','message':'Catga.Cluster.Tests.Fakes.PlaceOrder',"
            + "'body':{'item':'tea'},'timeout':'00:00:30','age':'00:00:00','caller':'ann'}]";
        Assert.Equal(
            expected.Replace('\'', '"'),
            Encoding.UTF8.GetString(RawNodeRequestSender.Write(command)));
    }
}
