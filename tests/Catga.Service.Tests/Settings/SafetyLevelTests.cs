using Catga.Service.Tests.OneCall;
using Catga.Service.Tests.Shop;
using Microsoft.Extensions.Options;

namespace Catga.Service.Tests.Settings;

public sealed class SafetyLevelTests(TestDatabaseFixture databases)
{
    private static readonly string[] Codes =
    [
        "CATGA7103", "CATGA7104", "CATGA7105", "CATGA7106", "CATGA7117", "CATGA7955",
    ];

    [Fact]
    public void Level_1_makes_exactly_this_advice_errors()
    {
        using ServiceProvider services = new ServiceCollection().WithSafetyLevel(1).WithSafetyLevel(1).BuildServiceProvider();

        Assert.Equal(Codes, services.Get<IOptions<CatgaOptions>>().Value.WarningsAsErrors.Order(StringComparer.Ordinal), StringComparer.Ordinal);
    }

    [Fact]
    public void Level_1_registers_nothing_but_its_list_of_codes()
    {
        IServiceCollection services = new ServiceCollection().AddOptions();
        ServiceDescriptor[] before = [.. services];

        services.WithSafetyLevel(1);

        Assert.Equal(typeof(IConfigureOptions<CatgaOptions>), Assert.Single(services.Except(before)).ServiceType);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void An_unknown_level_is_refused(int level) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new ServiceCollection().WithSafetyLevel(level));

    [Fact]
    public async Task Advice_of_the_level_is_a_warning_without_it()
    {
        await using TestService service = await Create(AddUnusedId).StartAsync();

        Assert.Contains("CATGA7104: These commands have a MessageId", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Advice_of_the_level_stops_startup()
    {
        await using TestService service = Create(static services => AddUnusedId(services.WithSafetyLevel(1)));

        Assert.Contains("CATGA7104: These commands have a MessageId", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task NoWarn_overrides_the_level()
    {
        await using TestService service =
            await Create(static services => AddUnusedId(services.WithSafetyLevel(1)), "Catga:NoWarn=CATGA7104").StartAsync();

        Assert.Equal(0, service.CountWarnings("CATGA7104"));
    }

    private static void AddUnusedId(IServiceCollection services) => services.AddRequestHandler<DeleteChatMessage, Unit, PaidHandler>();

    private TestService Create(Action<IServiceCollection> register, params string[] settings) => new(settings)
    {
        Register = services => register(services
            .AddRequestHandler<Work, Unit, WorkHandler>().AddDbContext<ShopContext>(databases.Create()).WithDatabase<ShopContext>()),
    };

    internal sealed record DeleteChatMessage(Guid MessageId) : ICommand;

    private sealed class PaidHandler : IRequestHandler<DeleteChatMessage>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(DeleteChatMessage request, CancellationToken cancellationToken) => new(Unit.Value);
    }
}
