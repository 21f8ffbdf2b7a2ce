using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Microsoft.AspNetCore.Http;
using ExportContext = Catga.Service.Tests.OneCall.BackgroundEndpointTests.ExportContext;

namespace Catga.Service.Tests.OneCall;

/// <summary>Checks the values that an endpoint sets where the mapping cannot see them.</summary>
public sealed class JsonIgnoredValueRuntimeWarningTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/nested/north", "Scope.Tenant")]
    [InlineData("/items/north", "Line.Shop")]
    [InlineData("/filtered", "Filtered.Tenant")]
    [InlineData("/numbered", "Ticket.Floor")]
    [InlineData("/reset/tenant", "Seat.Tenant")]
    [InlineData("/reset/shop", "Seat.Shop")]
    public async Task The_refusal_names_the_lost_member_but_not_its_value(string path, string member)
    {
        await using TestService web = await Create().StartAsync();

        Assert.Equal(HttpStatusCode.InternalServerError, await PostAsync(web, path));

        string refusal = Assert.Single(web.CallLog);
        Assert.StartsWith($"CATGA7118: {nameof(JsonIgnoredValueRuntimeWarningTests)}.{member} ", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("north", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_commands_that_lose_a_value_are_refused()
    {
        await using TestService web = await Create().StartAsync();

        Assert.Equal(HttpStatusCode.Accepted, await PostAsync(web, "/intact"));
        Assert.Equal(HttpStatusCode.InternalServerError, await PostAsync(web, "/nested/north"));
        Assert.Equal(HttpStatusCode.InternalServerError, await PostAsync(web, "/nested/south"));

        Assert.Single(await web.InScopeAsync(async services =>
            (await services.Get<IJobScheduler>().FindRunsAsync(new(), TestToken)).GetValueOrThrow()));
    }

    [Fact]
    public async Task The_check_visits_shared_objects_once()
    {
        await using TestService web = await Create("Catga:Jobs:QueueLimits:default=0").StartAsync();

        Assert.Equal(HttpStatusCode.Accepted, await PostAsync(web, "/attached"));
    }

    [Fact]
    public async Task The_check_does_not_enumerate_a_wrapper_whose_list_could_be_lazy()
    {
        await using TestService web = await Create().StartAsync();

        Assert.Equal(HttpStatusCode.Accepted, await PostAsync(web, "/wrapped"));
    }

    [Fact]
    [Trait("Kind", "Elections")]
    public async Task A_follower_refuses_to_forward_or_enqueue_a_command_that_would_lose_a_value()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(2);
        await using TestService leader = CreateNode(ports[0], ports);
        await using TestService follower = CreateNode(ports[1], ports, "Cluster:Standby=true");
        await Task.WhenAll(leader.StartAsync(), follower.StartAsync());
        await follower.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken);

        Assert.Equal(HttpStatusCode.InternalServerError, await PostAsync(follower, "/sent/north"));
        Assert.Equal(HttpStatusCode.InternalServerError, await PostAsync(follower, "/items/north"));
        Assert.Equal(HttpStatusCode.Accepted, await PostAsync(follower, "/intact"));
    }

    private static async Task<HttpStatusCode> PostAsync(TestService web, string path)
    {
        using HttpResponseMessage response = await web.Http.PostAsJsonAsync(path, new { format = "csv" }, TestToken);
        return response.StatusCode;
    }

    private TestService Create(params string[] settings) => new(settings)
    {
        Register = services => Add(services).AddDbContext<ExportContext>(databases.Create(isPostgres: false)).WithDatabase<ExportContext>(),
        Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestToken),
        Map = Map,
    };

    private TestService CreateNode(int port, IReadOnlyList<int> ports, params string[] settings)
    {
        string address = $"http://localhost:{port}";
        TestService node = new(
        [
            $"urls={address}", $"Cluster:LocalNodeEndpoint={address}", "Cluster:Forwarding:Timeout=00:01:30",
            $"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}",
            .. ports.Select((member, place) => $"Cluster:Members:{place}=http://localhost:{member}"),
            .. settings,
        ])
        {
            Register = static services => Add(services).WithReplicatedStore(),
            Map = Map,
        };
        node.Http.BaseAddress = new(address);
        return node;
    }

    private static IServiceCollection Add(IServiceCollection services) => services
        .AddRequestHandler<Nested, string, JsonIgnoredMemberStartupWarningTests.QueuedHandler<Nested>>()
        .AddRequestHandler<Numbered, string, JsonIgnoredMemberStartupWarningTests.QueuedHandler<Numbered>>()
        .AddRequestHandler<Wrapped, string, JsonIgnoredMemberStartupWarningTests.QueuedHandler<Wrapped>>()
        .AddRequestHandler<Attached, string, JsonIgnoredMemberStartupWarningTests.QueuedHandler<Attached>>()
        .AddRequestHandler<Filtered, string, JsonIgnoredMemberStartupWarningTests.QueuedHandler<Filtered>>();

    private static void Map(WebApplication app)
    {
        app.Use(static async (context, next) =>
        {
            try
            {
                await next(context);
            }
            catch (InvalidOperationException refusal)
            {
                context.RequestServices.Get<CallLog>().Enqueue(refusal.Message);
                throw;
            }
        });
        app.MapPost<Nested>("/sent/{name}", WithTenant);
        app.MapBackground<Nested>("/nested/{name}", WithTenant);
        app.MapBackground<Nested>("/items/{name}", static (command, _) =>
            command with { Lines = new(StringComparer.Ordinal) { ["tea"] = [new(1, 0), new(1, 7)] } });
        app.MapBackground<Nested>("/intact", static (command, _) =>
        {
            Nested linked = command with { Scope = new("east") };
            linked.Scope.Parent = linked;
            Assert.Equal("tsae", linked.Scope.Reversed);
            return linked;
        });
        app.MapBackground<Attached>("/attached", static (command, _) => command with
        {
            Scope = new("east"),
            File = "a.pdf",
            Graph = Enumerable.Range(0, 50).Aggregate(new Fork(null, null), (shared, _) => new(shared, shared)),
        });
        app.MapBackground<Numbered>("/numbered", static (command, _) =>
            command with { Ticket = new() { Floor = 7 } });
        app.MapBackground<Numbered>("/reset/tenant", static (command, _) => command with { Seat = new() { Tenant = "north" } });
        app.MapBackground<Numbered>("/reset/shop", static (command, _) => command with { Seat = new() { Shop = "north" } });
        app.MapBackground<Wrapped>("/wrapped", static (command, _) => command with { Lines = Array.AsReadOnly<Line>([new(1, 7)]) });
        app.MapBackground<Filtered>("/filtered").AddEndpointFilter(static (invocation, next) =>
        {
            if (invocation.Arguments[0] is Filtered command)
                invocation.Arguments[0] = command with { Tenant = "north" };
            return next(invocation);
        });

        static Nested WithTenant(Nested command, HttpContext context) =>
            command with { Scope = new("east") { Tenant = (string?)context.Request.RouteValues["name"] } };
    }

    internal sealed record Nested(string Format, Scope? Scope = null, Dictionary<string, Line[]>? Lines = null) : ICommand<string>;

    internal sealed record Filtered(string Format, [property: JsonIgnore] Guid MessageId) : ICommand<string>, IIdentified
    {
        [JsonIgnore]
        public string? Tenant { get; init; }
    }

    internal sealed record Attached(
        string Format,
        Scope? Scope = null,
        [property: JsonConverter(typeof(FileConverter))] string? File = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)] Fork? Graph = null) : ICommand<string>;

    internal sealed record Numbered(string Format, Ticket? Ticket = null, Seat? Seat = null) : ICommand<string>;

    internal sealed record Wrapped(string Format, IReadOnlyList<Line>? Lines = null) : ICommand<string>;

    internal sealed class Ticket
    {
        public Ticket() => Floor = 0;

        [JsonIgnore]
        public int Floor { get; init; }
    }

    internal sealed class Seat
    {
        [JsonIgnore]
        public string Tenant { get; init; } = "";

        [JsonIgnore]
        public string Shop { get; init; } = string.Empty;
    }

    internal sealed record Fork(Fork? Left, Fork? Right);

    internal sealed class FileConverter : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
    }

    internal sealed record Line(int Count, [property: JsonIgnore] int Shop);

    internal sealed class Scope(string region)
    {
        public string Region { get; } = region;

        [JsonIgnore]
        public string? Tenant { get; init; }

        [JsonIgnore]
        public string Code { get; set; } = region.ToUpperInvariant();

        [JsonIgnore]
        public Guid Instance { get; set; } = Guid.NewGuid();

        [JsonIgnore]
        public string Reversed { get => field ??= string.Concat(Region.Reverse()); set; }

        [JsonIgnore]
        public Nested? Parent { get; set; }

        [JsonIgnore]
        public string RequiredTenant => Tenant ?? throw new InvalidOperationException("The scope has no tenant.");
    }
}
