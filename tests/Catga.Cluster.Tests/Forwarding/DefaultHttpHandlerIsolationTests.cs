using Catga.Cluster.Tests.Fakes;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

public sealed class DefaultHttpHandlerIsolationTests
{
    /// <summary>Service defaults do this, for example to repeat requests. Between nodes, it would delay a failover.</summary>
    [Fact]
    public async Task Default_HttpClient_handlers_of_the_application_do_not_see_forwarded_commands()
    {
        RequestCountingHttpHandler foreign = new();
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder =>
            builder.Services.ConfigureHttpClientDefaults(client => client.AddHttpMessageHandler(() => foreign)));

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("ordered tea", result.Value);
        Assert.Equal(0, foreign.Requests);
    }
}
