using Catga.Dashboard.Tests.Browsers;
using Catga.TestKit.Waiting;
using TeamTasks.Tests.Http;

namespace TeamTasks.Tests.Services;

public sealed class ShippingServiceTests : IClassFixture<TeamTasksAndShippingFixture>
{
    private const string Shipping = "shipping";
    private const string Team = "team-tasks";

    private readonly TeamTasksAndShippingFixture _services;
    private readonly SharedBrowser _browser;

    public ShippingServiceTests(TeamTasksAndShippingFixture services, SharedBrowser browser)
    {
        TeamTasksAndShippingFixture.RequireBroker();
        _services = services;
        _browser = browser;
    }

    [Fact]
    public void The_commands_of_the_README_order_pack_and_hand_over_a_parcel()
    {
        Assert.Equal("", _services.Lines.Errors);
        Assert.Equal(0, _services.Lines.ExitCode);
        Assert.Equal(
            ReadmeCommandTests.WithoutIds(TeamTasksAndShippingFixture.ExpectedLines),
            ReadmeCommandTests.WithoutIds(_services.Lines.Output.TrimEnd()));
    }

    [Fact]
    public async Task A_member_of_the_team_completes_the_task_on_the_page()
    {
        using HttpClient shipping = new() { BaseAddress = _services.Shipping };
        using HttpResponseMessage order = await shipping.PostAsJsonAsync(
            "/parcels", new { contents = "a lamp", recipient = "Cleo" }, TestContext.Current.CancellationToken);
        order.EnsureSuccessStatusCode();
        await using BrowserWindow window = await _browser.OpenAsync(_services.Team);

        await window.Page.GetByLabel("E-mail").FillAsync("bob@example.com");
        await window.Button("Show the tasks").ClickAsync();
        await window.Button("Complete Pack a lamp for Cleo").ClickAsync();

        await Poll.UntilAsync("the parcel is handed over", async () => (await shipping.GetStringAsync("/parcels"))
            .Contains("\"recipient\":\"Cleo\",\"packedBy\":\"bob@example.com\"", StringComparison.Ordinal));
        Assert.Empty(window.Errors);
    }

    [Theory]
    [InlineData(Shipping, "POST /parcels", Team, "shipping.parcel-ordered")]
    [InlineData(Team, "POST /tasks/{id}/complete", Shipping, "TeamTasks.Domain.TaskCompleted")]
    public async Task One_trace_reaches_from_the_HTTP_request_to_the_handler_in_the_other_service(
        string service, string request, string otherService, string command)
    {
        TraceSpan first = await _services.Traces.FindAsync(service, request);

        TraceSpan last = await _services.Traces.FindAsync(otherService, command, first.TraceId);

        Assert.Equal(first.TraceId, last.TraceId);
    }
}
