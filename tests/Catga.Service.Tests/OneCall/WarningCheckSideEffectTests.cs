using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;

namespace Catga.Service.Tests.OneCall;

/// <summary>A check that only feeds a warning changes no result.</summary>
public sealed class WarningCheckSideEffectTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_entity_is_reported_once_when_its_message_is_stored_and_not_when_it_is_sent_directly()
    {
        await using TestService web = await StartAsync();
        (await web.SendAsync(new Ship(new()))).GetValueOrThrow();
        Assert.Equal(0, web.CountWarnings("CATGA7918"));

        await web.InScopeAsync(services => EnqueueAsync(services, new Ship(new())));
        await web.InScopeAsync(services => EnqueueAsync(services, new Ship(new())));
        (await web.SendAsync(new Announce())).GetValueOrThrow();

        Assert.Equal(2, web.CountWarnings("CATGA7918"));
        Assert.Contains("Shipped contains the entity Parcel", web.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_search_for_empty_keys_does_not_call_Equals_of_a_response()
    {
        await using TestService web = await StartAsync();

        Assert.Equal("express", (await web.SendAsync(new Pack())).GetValueOrThrow().Text);
    }

    [Fact]
    public async Task A_context_whose_change_detection_throws_does_not_fail_the_end_of_its_scope()
    {
        await using TestService web = await StartAsync();

        CatgaResult<int> result = await web.InScopeAsync(services =>
        {
            services.Get<ParcelContext>().ChangeTracker.DetectingAllChanges += (_, _) => throw new FormatException();
            return services.Get<ISender>().SendAsync(new Count(), TestToken).AsTask();
        });

        Assert.Null(result.Error);
    }

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, false)]
    [InlineData("CATGA7603", false, false)]
    public async Task Enqueuing_reads_a_context_only_if_it_is_idle_and_the_warning_is_enabled(string noWarn, bool isBusy, bool expected)
    {
        await using TestService web = await StartAsync($"Catga:NoWarn={noWarn}");
        await using AsyncServiceScope scope = web.Services.CreateAsyncScope();
        ParcelContext database = scope.ServiceProvider.Get<ParcelContext>();
        bool isRead = false;
        database.ChangeTracker.DetectingAllChanges += (_, _) => isRead = true;
        await using IAsyncEnumerator<Parcel> rows = database.Parcels.AsAsyncEnumerable().GetAsyncEnumerator(TestToken);
        if (isBusy)
            await rows.MoveNextAsync();

        await EnqueueAsync(scope.ServiceProvider, new Announce());

        Assert.Equal(expected, isRead);
    }

    private static async Task<Guid> EnqueueAsync(IServiceProvider services, ICommand command) =>
        (await services.Get<IJobScheduler>().EnqueueAsync(command, cancellationToken: TestToken)).GetValueOrThrow();

    private Task<TestService> StartAsync(params string[] settings) => new TestService(settings)
    {
        Register = services => services.AddDbContext<ParcelContext>(databases.Create())
            .AddRequestHandler<Ship, Unit, ParcelHandler>()
            .AddRequestHandler<Announce, Unit, ParcelHandler>()
            .AddRequestHandler<Pack, Label, ParcelHandler>()
            .AddRequestHandler<Count, int, ParcelHandler>()
            .AddNotificationHandler<Shipped, ParcelHandler>()
            .WithDatabase<ParcelContext>(),
        Prepare = static services => services.Get<ParcelContext>().Database.EnsureCreatedAsync(TestToken),
        IsWorker = true,
    }.StartAsync();

    internal sealed class ParcelContext(DbContextOptions<ParcelContext> options) : DbContext(options)
    {
        public DbSet<Parcel> Parcels => Set<Parcel>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }

    internal sealed class Parcel
    {
        public int Id { get; init; }
    }

    internal readonly record struct Label(string Text)
    {
        public bool Equals(Label other) => other.Text.Equals(Text, StringComparison.OrdinalIgnoreCase);

        public override int GetHashCode() => StringComparer.OrdinalIgnoreCase.GetHashCode(Text);
    }

    internal sealed record Ship(Parcel Parcel) : ICommand;

    internal sealed record Announce : ICommand;

    internal sealed record Shipped(Parcel[] Parcels) : INotification;

    internal sealed record Pack : ICommand<Label>;

    internal sealed record Count : IQuery<int>;

    internal sealed class ParcelHandler(ParcelContext database, IOutbox outbox)
        : IRequestHandler<Ship>, IRequestHandler<Announce>, IRequestHandler<Pack, Label>, IRequestHandler<Count, int>, INotificationHandler<Shipped>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Ship request, CancellationToken cancellationToken) => new(CatgaResult.Success());

        public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
        {
            outbox.Enqueue(new Shipped([new()]));
            return new(CatgaResult.Success());
        }

        public ValueTask<CatgaResult<Label>> HandleAsync(Pack request, CancellationToken cancellationToken)
        {
            database.Parcels.Add(new());
            return new(new Label("express"));
        }

        public async ValueTask<CatgaResult<int>> HandleAsync(Count request, CancellationToken cancellationToken) =>
            await database.Parcels.CountAsync(cancellationToken);

        public ValueTask HandleAsync(Shipped notification, CancellationToken cancellationToken) => default;
    }
}
