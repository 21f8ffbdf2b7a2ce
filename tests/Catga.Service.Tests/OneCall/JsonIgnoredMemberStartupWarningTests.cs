using System.Text.Json.Serialization;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Microsoft.AspNetCore.Mvc;
using ExportContext = Catga.Service.Tests.OneCall.BackgroundEndpointTests.ExportContext;

namespace Catga.Service.Tests.OneCall;

public sealed class JsonIgnoredMemberStartupWarningTests(TestDatabaseFixture databases)
{
    [Theory]
    [InlineData("Queued.Tenant")]
    [InlineData("Forwarded.Tenant")]
    [InlineData("Bound.Region")]
    [InlineData("Bound.Shop")]
    [InlineData("WithHeader.Tenant")]
    public async Task An_ignored_member_that_an_endpoint_can_set_stops_startup_if_the_command_is_queued_or_forwarded(string member)
    {
        await using TestService web = Create(app => _ = member switch
        {
            "Queued.Tenant" => app.MapBackground<Queued>("/", static (command, _) => command with { Tenant = "north" }),
            "Forwarded.Tenant" => app.MapPost<Forwarded>("/", static (command, _) => command with { Tenant = "north" }),
            "Bound.Region" => app.MapGroup("/{region}").MapBackground<Bound>("/bound"),
            "Bound.Shop" => app.MapBackground<Bound>("/{shop}"),
            _ => app.MapBackground<WithHeader>("/"),
        });

        Assert.StartsWith($"CATGA7118: {nameof(JsonIgnoredMemberStartupWarningTests)}.{member} ", await web.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ignored_member_is_accepted_if_no_endpoint_sets_it_or_the_command_stays_in_the_process()
    {
        await using TestService web = await Create(static app =>
        {
            app.MapBackground<Unprepared>("/unprepared");
            app.MapPost<Local>("/local", static (command, _) => command with { Tenant = "north" });
        }).StartAsync();

        Assert.Equal(0, web.CountWarnings("CATGA7118"));
    }

    private TestService Create(Action<WebApplication> map) =>
        new()
        {
            Register = services => services.AddDbContext<ExportContext>(databases.Create(isPostgres: false))
                .AddRequestHandler<Queued, string, QueuedHandler<Queued>>()
                .AddRequestHandler<Bound, string, QueuedHandler<Bound>>()
                .AddRequestHandler<WithHeader, string, QueuedHandler<WithHeader>>()
                .AddRequestHandler<Unprepared, string, QueuedHandler<Unprepared>>()
                .AddRequestHandler<Local, string, QueuedHandler<Local>>()
                .AddRequestHandler<Forwarded, string, QueuedHandler<Forwarded>>()
                .AddPipelineBehavior<Forwarded, string, ForwardToLeaderBehavior<Forwarded, string>>(BehaviorOrder.Forward)
                .WithDatabase<ExportContext>(),
            Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestContext.Current.CancellationToken),
            Map = map,
        };

    internal sealed record Queued(string Format) : ICommand<string>
    {
        [JsonIgnore]
        public string? Tenant { get; init; }

        [JsonIgnore]
        public bool IsText => Format == "csv";
    }

    internal sealed record Forwarded([property: JsonIgnore] Guid MessageId, [property: JsonIgnore] string? Tenant) : ICommand<string>, IIdentified;

    internal sealed record Bound(string Format) : ICommand<string>
    {
        [JsonIgnore]
        public string? Region { get; init; }
        [JsonIgnore]
        public int Shop { get; init; }
    }

    internal sealed record WithHeader([property: JsonIgnore][FromHeader] string? Tenant) : ICommand<string>;

    internal sealed record Unprepared(string Format, [property: JsonIgnore] string? Note) : ICommand<string>;

    internal sealed record Local(string Format, [property: JsonIgnore] string? Tenant) : ICommand<string>;

    [Background(KeepsResult = true)]
    internal sealed class QueuedHandler<TCommand> : IRequestHandler<TCommand, string>
        where TCommand : ICommand<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TCommand request, CancellationToken cancellationToken) => new("done");
    }
}
