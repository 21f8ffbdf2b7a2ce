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
    [Fact]
    public async Task An_ignored_member_that_an_endpoint_can_set_is_reported_at_startup_if_the_command_is_queued_or_forwarded()
    {
        await using TestService web = await new TestService("Catga:Defaults=2")
        {
            Register = services => services.AddDbContext<ExportContext>(databases.Create(isPostgres: false))
                .AddRequestHandler<Queued, string, QueuedHandler<Queued>>()
                .AddRequestHandler<Bound, string, QueuedHandler<Bound>>()
                .AddRequestHandler<Unprepared, string, QueuedHandler<Unprepared>>()
                .AddRequestHandler<Local, string, QueuedHandler<Local>>()
                .AddRequestHandler<Forwarded, string, QueuedHandler<Forwarded>>()
                .AddPipelineBehavior<Forwarded, string, ForwardToLeaderBehavior<Forwarded, string>>(BehaviorOrder.Forward)
                .UseDatabase<ExportContext>(),
            Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestContext.Current.CancellationToken),
            Map = static app =>
            {
                app.MapBackground<Queued>("/queued", static (command, _) => command with { Tenant = "north" });
                app.MapPost<Forwarded>("/forwarded", static (command, _) => command with { Tenant = "north" });
                app.MapGroup("/{region}").MapBackground<Bound>("/bound/{shop}");
                app.MapBackground<Unprepared>("/unprepared");
                app.MapPost<Local>("/local", static (command, _) => command with { Tenant = "north" });
            },
        }.StartAsync();

        IEnumerable<string> members = web.Warnings.Split($"CATGA7107: {nameof(JsonIgnoredMemberStartupWarningTests)}.").Skip(1).Select(warning => warning.Split(' ')[0]);

        Assert.Equal(["Bound.Region", "Bound.Shop", "Bound.Tenant", "Forwarded.Tenant", "Queued.Tenant"], members.Order(StringComparer.Ordinal));
    }

    internal sealed record Queued(string Format) : ICommand<string>
    {
        [JsonIgnore]
        public string? Tenant { get; init; }

        [JsonIgnore]
        public bool IsText => Format == "csv";
    }

    internal sealed record Forwarded([property: JsonIgnore] Guid MessageId, [property: JsonIgnore] string? Tenant) : ICommand<string>, IIdentified;

    internal sealed record Bound(
        [property: JsonIgnore] string Region, [property: JsonIgnore] int Shop, [property: JsonIgnore][FromHeader] string? Tenant) : ICommand<string>;

    internal sealed record Unprepared(string Format, [property: JsonIgnore] string? Note) : ICommand<string>;

    internal sealed record Local(string Format, [property: JsonIgnore] string? Tenant) : ICommand<string>;

    [Background(KeepsResult = true)]
    internal sealed class QueuedHandler<TCommand> : IRequestHandler<TCommand, string>
        where TCommand : ICommand<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TCommand request, CancellationToken cancellationToken) => new("done");
    }
}
