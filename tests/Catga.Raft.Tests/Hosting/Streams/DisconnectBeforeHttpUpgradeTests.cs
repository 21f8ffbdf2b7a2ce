using System.Net;
using Catga.Raft.Hosting.Transport;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Raft.Tests.Hosting.Streams;

public sealed class DisconnectBeforeHttpUpgradeTests
{
    [Fact]
    public async Task A_connection_that_closes_before_its_upgrade_causes_no_unhandled_exception()
    {
        CancellationToken cancellationToken = TestContext.Current.CancellationToken;
        TaskCompletionSource<Exception?> accepted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using WebApplication server = builder.Build();
        server.Run(async context =>
        {
            context.Abort();
            accepted.TrySetResult(await Record.ExceptionAsync(async () =>
            {
                await using Stream stream = await StreamUpgrade.AcceptAsync(context, RaftTransportOptions.Protocol);
            }));
        });
        await server.StartAsync(cancellationToken);
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        using HttpRequestMessage request = new(HttpMethod.Get, server.Urls.Single());
        request.Headers.Connection.Add("Upgrade");
        request.Headers.Add("Upgrade", RaftTransportOptions.Protocol);

        await Assert.ThrowsAsync<HttpRequestException>(() => client.SendAsync(request, cancellationToken));

        Assert.Null(await accepted.Task.WaitAsync(cancellationToken));
    }
}
