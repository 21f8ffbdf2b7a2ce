using Catga.Jobs.Tests.Commands.Applications;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>What is checked before a handler runs, and what the handler knows about its caller.</summary>
[Collection<SharedBanks>]
public sealed class ValidationAndCallerIdentityTests(BankFixture banks)
{
    [Theory]
    [OriginTestCases(Rule.Validation)]
    public async Task An_invalid_command_does_not_reach_its_handler(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.Validation);

        FirstAttemptOutcome outcome = await cell.SendAsync(new() { Amount = 0 });

        Assert.Equal(origin.IsEvent() ? (null, 1) : (CatgaErrorCodes.Invalid, 0), (outcome.Code, cell.Account.Calls.Count));
        Assert.True(cell.Expected switch
        {
            "Error" => outcome.Error?.Details?.ContainsKey(nameof(Deposit.Amount)) == true,
            "400" => outcome.Status == 400 && outcome.Body?["errors"]?["amount"] is not null,
            "The run fails" => outcome.Run?.State == JobRunState.Failed,
            "Not checked" => outcome.Failure is null,
            _ => throw cell.Unchecked(),
        }, $"{outcome}");
    }

    [Theory]
    [OriginTestCases(Rule.Authorize)]
    public async Task The_authorize_attribute_applies_during_an_http_request(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.Authorize);

        FirstAttemptOutcome outcome = await cell.SendAsync(new() { Visitor = new() { Role = "guest" } });

        Assert.Equal(
            cell.Expected switch { "403" or "Error" => (true, 0), "Not checked" => (false, 1), _ => throw cell.Unchecked() },
            (outcome.Status == 403 || outcome.Code == CatgaErrorCodes.Forbidden, (await cell.ReadAmountsAsync()).Length));
    }

    [Theory]
    [OriginTestCases(Rule.Authorize, Where = nameof(IsCommand))]
    public async Task A_behavior_can_forbid_a_command_of_every_origin(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.Authorize);

        FirstAttemptOutcome outcome = await cell.SendAsync(new() { Amount = ScriptedTestAccount.Limit + 1 });

        Assert.Equal((CatgaErrorCodes.Forbidden, 0), (outcome.Code, cell.Account.Calls.Count));
    }

    [Theory]
    [OriginTestCases(Rule.User)]
    public async Task Only_the_handler_of_a_request_sees_its_user_and_only_an_endpoint_binds_the_claim(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.User);

        await cell.SendAsync(new() { User = "written", Visitor = new() { Name = "bob" } });

        Call call = Assert.Single(cell.Account.Calls);
        Assert.Equal(
            cell.Expected switch
            {
                "The caller" => ("bob", "written"),
                "The caller, and the claim" => ("bob", "bob"),
                "Only the claim" => (null, "bob"),
                "None" => ((string?)null, "written"),
                _ => throw cell.Unchecked(),
            },
            (call.User, call.UserMember));
    }

    [Theory]
    [OriginTestCases(Rule.TenantHeaders)]
    public async Task Each_handler_gets_the_tenant_of_its_own_sender(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.TenantHeaders);

        await cell.SendAsync(new() { Visitor = new() { TenantHeader = "north" } });
        await cell.SendAsync(new() { Visitor = new() { TenantClaim = "south" } });
        await cell.SendAsync(new());

        string?[] expected = cell.Expected switch
        {
            "Propagated" or "CommandContext.Headers" => ["north", "south", null],
            "None" => [null, null, null],
            _ => throw cell.Unchecked(),
        };
        Assert.Equal(expected, cell.Account.Calls.Select(call => call.Tenant));
        Assert.Equal(expected, cell.Account.Calls.Select(call => call.TenantHeader));
    }

    [Theory]
    [OriginTestCases(Rule.IInboxCaller)]
    public async Task Two_callers_can_use_the_same_id(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.IInboxCaller);
        Order north = new() { Visitor = new() { Caller = "north" }, HasNewRunId = true };
        Order south = north with { Visitor = new() { Caller = "south" }, Amount = 7 };

        FirstAttemptOutcome[] outcomes = [await cell.SendAsync(north), await cell.SendAsync(south), await cell.SendAsync(north)];

        Assert.Equal(
            origin.IsBus() ? "MessageDelivery.Sender" : origin == MessageOrigin.CustomSource ? "CommandContext.Caller" : "Scopes the ID",
            cell.Expected);
        Assert.All(outcomes, outcome => Assert.Null(outcome.Failure));
        Assert.Equal([5, 7], (await cell.ReadAmountsAsync()).Order());
    }

    private static bool IsCommand(SetUp _, MessageOrigin origin) => !origin.IsEvent();
}
