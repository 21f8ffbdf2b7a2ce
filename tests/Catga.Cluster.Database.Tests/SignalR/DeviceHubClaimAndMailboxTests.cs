using System.Collections.Concurrent;
using System.Net;
using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Testing;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SignalRServer.Devices;

namespace Catga.Cluster.Database.Tests.SignalR;

/// <summary>The hub of the example, with one more step after it has claimed the key.</summary>
public sealed class DeviceHubClaimAndMailboxTests(DatabaseServersFixture servers)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.LongPolling)]
    public async Task The_claim_is_disposed_if_a_later_step_throws(HttpTransportType transport)
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(services => services.AddKeyClaims<Device>(), cancellationToken: TestToken);
        TaskCompletionSource connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
        KeyClaim? claim = null;
        await using WebApplication server = await StartServerAsync(cluster.Followers[0], async connection =>
        {
            claim = (KeyClaim?)connection.Items[typeof(KeyClaim)];
            await connected.Task;
            throw new IOException("The device registry is down.");
        });
        await using HubConnection device = CreateDevice(server, transport);

        await device.StartAsync(TestToken);
        connected.SetResult();

        await Poll.UntilAsync(() => claim?.EndReason is not null);
        Assert.Equal(KeyClaimEndReason.Disposed, claim?.EndReason);
    }

    [Fact]
    public async Task A_command_that_the_hub_enqueues_delivers_the_mailbox_in_order()
    {
        string file = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Sqlite, file);
        database.Notes.AddRange(new Note { Id = 1, Text = "open", Term = 0 }, new Note { Id = 2, Text = "close", Term = 0 });
        await database.SaveChangesAsync(TestToken);
        IHubContext<DeviceHub>? hub = null;
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddDbContext<NoteContext>(options => options.UseSqlite(file))
                .AddCatga()
                .AddCatgaEntityFramework<NoteContext>()
                .AddScoped(_ => hub!)
                .AddKeyClaims<Device>()
                .AddRequestHandler<DeliverMailbox, Unit, MailboxHandler>()
                .AddPipelineBehavior<DeliverMailbox, Unit, ForwardToOwnerBehavior<DeliverMailbox, Unit>>(BehaviorOrder.ForwardToOwner)
                .AddJobs(),
            cancellationToken: TestToken);
        await using WebApplication server = await StartServerAsync(cluster.Followers[0], async connection =>
        {
            await using AsyncServiceScope scope = cluster.Followers[0].Services.CreateAsyncScope();
            IJobScheduler jobs = scope.ServiceProvider.GetRequiredService<IJobScheduler>();
            (await jobs.EnqueueAsync(new DeliverMailbox(connection.UserIdentifier!))).GetValueOrThrow();
        });
        hub = server.Services.GetRequiredService<IHubContext<DeviceHub>>();
        await using HubConnection device = CreateDevice(server, HttpTransportType.WebSockets);
        ConcurrentQueue<string> received = [];
        device.On("Deliver", (string text) =>
        {
            received.Enqueue(text);
            return true;
        });

        await device.StartAsync(TestToken);

        await Poll.UntilAsync("the mailbox is empty", async () => !await database.Notes.AnyAsync(TestToken));
        Assert.Equal(["open", "close"], received);
    }

    private static HubConnection CreateDevice(WebApplication server, HttpTransportType transport)
    {
        HubConnection device = new HubConnectionBuilder()
            .WithUrl($"{server.Urls.Single()}/devices", transport, options => options.Proxy = new WebProxy()).Build();
        device.HandshakeTimeout = device.ServerTimeout = Deadline.Default;
        return device;
    }

    private static async Task<WebApplication> StartServerAsync(TestNode node, Func<HubCallerContext, Task> afterClaim)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["urls=http://127.0.0.1:0"]);
        LaterStep step = new(afterClaim);
        builder.Logging.ClearProviders();
        builder.Services.AddAuthorization()
            .AddSingleton(node.Services.GetRequiredService<IKeyClaims<Device>>())
            .AddSingleton<IUserIdProvider>(step)
            .Configure<ConnectionOptions>(options => options.DisconnectTimeout = Deadline.Default)
            .AddSignalR(options =>
            {
                options.HandshakeTimeout = options.ClientTimeoutInterval = Deadline.Default;
                options.AddFilter(step);
            });
        WebApplication server = builder.Build();
        server.MapHub<DeviceHub>("/devices").AllowAnonymous();
        await server.StartAsync(TestToken);
        return server;
    }

    internal sealed record DeliverMailbox(string DeviceKey) : ICommand;

    private sealed class LaterStep(Func<HubCallerContext, Task> afterClaim) : IHubFilter, IUserIdProvider
    {
        public string GetUserId(HubConnectionContext connection) => "door";

        public async Task OnConnectedAsync(HubLifetimeContext context, Func<HubLifetimeContext, Task> next)
        {
            await next(context);
            await afterClaim(context.Context);
        }
    }

    [NotRegistered]
    [ForwardToOwner<Device>(nameof(DeliverMailbox.DeviceKey))]
    [NotTransactional]
    private sealed class MailboxHandler(IOwnedKey<Device> device, IHubContext<DeviceHub> hub, NoteContext database)
        : IRequestHandler<DeliverMailbox>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(DeliverMailbox request, CancellationToken cancellationToken)
        {
            foreach (Note note in await database.Notes.OrderBy(each => each.Id).ToListAsync(cancellationToken))
            {
                await hub.Clients.Client(device.State.ConnectionId).InvokeAsync<bool>("Deliver", note.Text, cancellationToken);
                database.Notes.Remove(note);
                await database.SaveChangesAsync(cancellationToken);
            }

            return CatgaResult.Success();
        }
    }
}
