using System.Security.Claims;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Cluster.DotNext;
using Catga.Integration.Tests.Applications.Users;
using Catga.Service;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Cluster;

/// <summary>
/// A repeated ID gets its reply on every node, but only with the tenant and the user that sent it first.
/// </summary>
public sealed class RepeatedIdOwnerTests : ApplicationTest
{
    [Fact]
    public async Task A_repeated_ID_gets_its_reply_only_for_the_first_tenant_and_user()
    {
        using Cases cases = new();
        string database = NewPostgres();
        WebApplication leader = await LaunchAsync(builder => builder.WithDatabase(database));
        WebApplication follower = await LaunchAsync(builder => builder.WithDatabase(database), "Cluster:Standby=true");
        WebApplication store = await LaunchAsync(builder => builder.Services.AddCatga().WithReplicatedStore());
        string other = NewPostgres();

        // Two nodes that create one database at the same time collide.
        await using (Office office = new(new DbContextOptionsBuilder<Office>().UseNpgsql(other).Options))
            await office.Database.EnsureCreatedAsync(TestContext.Current.CancellationToken);
        string[] members = NewAddresses(2);
        WebApplication[] dotNext = await Task.WhenAll(members.Select((address, place) => LaunchAsync(
            builder =>
            {
                builder.Configuration["urls"] = address;
                builder.Services.AddDotNextEngine();
                builder.WithDatabase(other);
            },
            $"Cluster:LocalNodeEndpoint={address}", $"Cluster:Members:0={members[0]}", $"Cluster:Members:1={members[1]}",
            $"Cluster:Standby={place > 0}", "Cluster:ElectionTimeout=00:00:03", $"Cluster:PersistentStatePath={NewFolder()}")));
        (string Name, WebApplication First, WebApplication Second)[] routes =
        [
            ("leader", leader, leader), ("follower", follower, follower), ("leader, follower", leader, follower),
            ("follower, leader", follower, leader), ("store", store, store), ("DotNext follower, leader", dotNext[1], dotNext[0]),
            ("DotNext follower", dotNext[1], dotNext[1]),
        ];

        foreach ((string route, WebApplication first, WebApplication second) in routes)
        {
            foreach (string path in (string[])["/book", "/plain", "/local"])
            {
                await cases.RunAsync($"{path} on {route}", async () =>
                {
                    Guid id = Guid.NewGuid();
                    string ticket = await SendAsync(first, path, id, "north", "ann");
                    Assert.EndsWith(" north floor 3", ticket);

                    Assert.Equal(ticket, await SendAsync(second, path, id, "north", "ann"));
                    Assert.Contains("AllowHeadersToChange", await SendAsync(second, path, id, "south", "ann"));
                    Assert.Contains("AllowHeadersToChange", await SendAsync(second, path, id, tenant: null, "ann"));
                    Assert.StartsWith("catga.id_reused: Another user", await SendAsync(second, path, id, "north", "bob"));
                    Assert.StartsWith("catga.id_reused: Another user", await SendAsync(second, path, id, "north", user: null));
                });
            }

            foreach (string path in (string[])["/again", "/plain-again", "/query"])
            {
                Guid id = Guid.NewGuid();
                await cases.RunAsync($"{path} runs twice on {route}", async () =>
                {
                    string[] tickets = [await SendAsync(first, path, id, "north", "ann"), await SendAsync(second, path, id, "north", "ann")];

                    Assert.Equal(2, tickets.Distinct().Count(ticket => ticket.EndsWith(" north floor 3", StringComparison.Ordinal)));
                });
            }

            await cases.RunAsync($"A request that runs again keeps its hidden ID on {route}", async () =>
            {
                Guid id = Guid.NewGuid();

                Assert.Equal($"{id}", await SendAsync(first, "/hidden", id, "north", "ann"));
                Assert.Equal($"{id}", await SendAsync(second, "/hidden", id, "south", "bob"));
                Assert.Equal($"{id}", await SendAsync(first, "/hidden-query", id, "north", "ann"));
            });

            await cases.RunAsync($"A retry outside the request on {route}", async () =>
            {
                Guid id = Guid.NewGuid();
                string ticket = await SendAsync(first, "/book", id, tenant: null, "ann");

                Assert.Equal(ticket, await InScopeAsync(second, async (ISender sender) => (await sender.SendAsync(new Book(id))).GetValueOrThrow()));
            });
        }

        // Each attempt has its own correlation ID and request ID.
        static async Task<string> SendAsync(WebApplication node, string path, Guid id, string? tenant, string? user)
        {
            using HttpClient client = ClientOf(node);
            client.DefaultRequestHeaders.Add("X-Correlation-ID", $"{Guid.NewGuid()}");
            client.DefaultRequestHeaders.Add("X-Request-ID", $"{Guid.NewGuid()}");
            if (tenant is not null)
                client.DefaultRequestHeaders.Add("X-Tenant-ID", tenant);
            if (user is not null)
                client.DefaultRequestHeaders.Add("User", user);
            return await (await client.PostAsync($"{path}/{id}", content: null)).Content.ReadAsStringAsync();
        }

        static async Task<WebApplication> LaunchAsync(Action<WebApplicationBuilder> register, params string[] settings)
        {
            WebApplicationBuilder builder = CreateNodeBuilder(settings);
            builder.Services.AddContextHeaders("x-tenant-id", "x-request-id").AllowHeadersToChange("x-request-id");
            register(builder);
            bool hasDatabase = builder.Services.Any(service => service.ServiceType == typeof(Office));
            if (hasDatabase)
                builder.Configuration["Cluster:Lease"] = "00:01:00";
            WebApplication app = builder.BuildWithLogins();
            app.UseContextHeaders();
            Map("/book", id => new Book(id));
            Map("/again", id => new BookAgain(id));
            Map("/plain-again", id => new BookPlainAgain(id));
            Map("/query", id => new FindTicket(id));
            Map("/hidden", id => new EchoId { MessageId = id });
            Map("/hidden-query", id => new FindId { MessageId = id });
            Map("/plain", id => new BookPlain(id));
            Map("/local", id => new BookLocally(id));
            await (hasDatabase ? StartAsync<Office>(app) : StartAsync(app));
            await app.Services.GetRequiredService<IClusterCoordinator>().WaitForLeaderAsync().InTimeAsync();
            return app;

            void Map(string path, Func<Guid, IRequest<string>> create) => app.MapPost($"{path}/{{id}}", async (Guid id, ISender sender) =>
                (await sender.SendAsync(create(id))).Match(ticket => ticket, error => $"{error.Code}: {error.Message}"));
        }
    }

    internal sealed record Book(Guid MessageId) : ICommand<string>, IIdentified;

    internal sealed record BookAgain(Guid MessageId) : ICommand<string>, IIdentified;

    internal sealed record BookPlainAgain(Guid MessageId) : ICommand<string>, IIdentified;

    internal sealed record FindTicket(Guid MessageId) : IQuery<string>, IIdentified;

    internal sealed record EchoId : ICommand<string>, IIdentified
    {
        [System.Text.Json.Serialization.JsonIgnore]
        public Guid MessageId { get; init; }
    }

    internal sealed record FindId : IQuery<string>, IIdentified
    {
        [System.Text.Json.Serialization.JsonIgnore]
        public Guid MessageId { get; init; }
    }

    internal sealed record BookPlain(Guid MessageId) : ICommand<string>, IIdentified;

    internal sealed record BookLocally(Guid MessageId) : ICommand<string>, IIdentified;

    internal abstract class Desk<TRequest>(CommandScope scope, IHttpContextAccessor http) : IRequestHandler<TRequest, string>
        where TRequest : IRequest<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TRequest request, CancellationToken cancellationToken) =>
            new($"{Guid.NewGuid()} {scope.Headers.GetValueOrDefault("x-tenant-id")} floor {http.HttpContext?.User.FindFirstValue("floor")}");
    }

    [ForwardToLeader]
    internal sealed class BookHandler(CommandScope scope, IHttpContextAccessor http) : Desk<Book>(scope, http);

    [ForwardToLeader]
    [NotHandledOnce]
    internal sealed class AgainHandler(CommandScope scope, IHttpContextAccessor http) : Desk<BookAgain>(scope, http);

    [ForwardToLeader]
    [NotHandledOnce]
    [NotTransactional]
    internal sealed class PlainAgainHandler(CommandScope scope, IHttpContextAccessor http) : Desk<BookPlainAgain>(scope, http);

    [ForwardToLeader]
    internal sealed class FindHandler(CommandScope scope, IHttpContextAccessor http) : Desk<FindTicket>(scope, http);

    [ForwardToLeader]
    [NotTransactional]
    internal sealed class PlainHandler(CommandScope scope, IHttpContextAccessor http) : Desk<BookPlain>(scope, http);

    [ForwardToLeader]
    [NotHandledOnce]
    internal sealed class EchoHandler : IRequestHandler<EchoId, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(EchoId request, CancellationToken cancellationToken) => new($"{request.MessageId}");
    }

    [ForwardToLeader]
    internal sealed class FindIdHandler : IRequestHandler<FindId, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(FindId request, CancellationToken cancellationToken) => new($"{request.MessageId}");
    }

    internal sealed class LocalHandler(CommandScope scope, IHttpContextAccessor http) : Desk<BookLocally>(scope, http);
}
