using System.Globalization;
using System.Reflection;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Messaging;
using Catga.RabbitMQ;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Catga.TestKit.Network;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Catga.Service.Tests.Settings;

public sealed class SafetyLevelTests(TestDatabaseFixture databases)
{
    // A released level never changes, so neither do these lists.
    private static readonly int[] ErrorsOfLevel1 =
    [
        1902, 2023, 2025, 3280, 4308, 4807, 4838, 4839, 7103, 7104, 7105, 7106, 7107, 7114, 7115, 7116, 7117, 7118, 7119, 7206,
        7402, 7405, 7414, 7417, 7427, 7430, 7509, 7514, 7516, 7611, 7905, 7907, 7908, 7910, 7922, 7928, 7955, 7962, 7964,
    ];

    private static readonly string[] SettingsOfLevel1 =
    [
        "CatgaHttpOptions.CopiesAttributesToStatus=False", "CatgaHttpOptions.UnwrapsBackgroundResults=True",
        "CatgaHttpOptions.ValidatesBeforeEnqueue=True", "CatgaOptions.Defaults=2", "EntityFrameworkOptions.InspectsAllContexts=False",
        "JobOptions.HoldsQueuesDuringStop=True", "JobOptions.RefusesIdsOfFailedRuns=True", "KeyedTaskOptions.EndsFencedClaims=True",
        "MessageSerializerOptions.RefusesIncompleteMessages=True", "StoreOptions.MaxTurnDuration=00:00:00.1000000",
    ];

    [Fact]
    public void Level_1_makes_exactly_these_warnings_errors()
    {
        using ServiceProvider services = new ServiceCollection().WithSafetyLevel(1).WithSafetyLevel(1).BuildServiceProvider();

        Assert.Equal(
            ErrorsOfLevel1.Select(code => FormattableString.Invariant($"CATGA{code}")),
            OptionsOf<CatgaOptions>(services).WarningsAsErrors.Order(StringComparer.Ordinal),
            StringComparer.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Level_1_changes_exactly_these_settings_in_any_order_of_calls(bool isFirst)
    {
        Func<IServiceCollection, IServiceCollection>[] stores =
            [static services => services.AddReplicatedStore(), static services => services.AddCatgaEntityFramework<ShopContext>()];

        IEnumerable<string> changed = stores.SelectMany(addStore =>
        {
            IServiceCollection services = AddOtherParts(addStore(isFirst ? new ServiceCollection().WithSafetyLevel(1) : new ServiceCollection()));
            return ReadSettings(isFirst ? services : services.WithSafetyLevel(1))
                .Except(ReadSettings(AddOtherParts(addStore(new ServiceCollection()))), StringComparer.Ordinal);
        });

        Assert.Equal(SettingsOfLevel1, changed.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal), StringComparer.Ordinal);
    }

    [Fact]
    public async Task Code_and_configuration_override_a_level_that_is_selected_later()
    {
        await using TestService service = await new TestService("Catga:Http:ValidatesBeforeEnqueue=false")
        {
            Register = services => services
                .Configure<JobOptions>(options => options.RefusesIdsOfFailedRuns = false)
                .AddShop().AddDbContext<ShopContext>(databases.Create())
                .WithDatabase<ShopContext>(options => options.InspectsAllContexts = true).WithSafetyLevel(1),
        }.StartAsync();

        Assert.False(OptionsOf<CatgaHttpOptions>(service.Services).ValidatesBeforeEnqueue);
        Assert.False(OptionsOf<JobOptions>(service.Services).RefusesIdsOfFailedRuns);
        Assert.True(OptionsOf<EntityFrameworkOptions>(service.Services).InspectsAllContexts);
        Assert.True(OptionsOf<CatgaHttpOptions>(service.Services).UnwrapsBackgroundResults);
        Assert.Empty(service.Warnings);
    }

    [Fact]
    public void The_level_does_not_displace_a_setup_class_that_is_added_only_if_there_is_none()
    {
        IServiceCollection services = new ServiceCollection().AddCatgaExceptionHandler().WithSafetyLevel(1);

        services.TryAddSingleton<IConfigureOptions<CatgaHttpOptions>>(
            new ConfigureOptions<CatgaHttpOptions>(options => options.ValidatesBeforeEnqueue = false));

        using ServiceProvider provider = services.BuildServiceProvider();
        Assert.False(OptionsOf<CatgaHttpOptions>(provider).ValidatesBeforeEnqueue);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void An_unknown_level_is_refused(int level) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new ServiceCollection().WithSafetyLevel(level));

    [Fact]
    public async Task A_service_that_receives_messages_must_name_its_queue()
    {
        await using TestService service = Create(services => services
            .AddNotificationHandler<Paid, PaidHandler>()
            .UseRabbitMq(bus => bus.Broker = new($"amqp://localhost:{FreePorts.Choose(1)[0]}")));

        Assert.Contains("CATGA7955: The RabbitMQ queue has no name", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_context_header_causes_only_a_warning_until_callers_are_separated(bool hasCaller)
    {
        await using TestService service = await Create(services =>
        {
            services.AddRequestHandler<Charge, Unit, PaidHandler>().AddContextHeaders("x-tenant-id");
            if (hasCaller)
                services.AddSingleton<Inbox.IInboxCaller, Tenant>();
        }).StartAsync();

        Assert.Equal(!hasCaller, service.Warnings.Contains("CATGA7120", StringComparison.Ordinal));
    }

    private static IServiceCollection AddOtherParts(IServiceCollection services) =>
        services.AddCatgaExceptionHandler().AddJobs().AddRabbitMq().AddSingletonTasks<IdleTask>(keys: ["a"]);

    private static string[] ReadSettings(IServiceCollection services)
    {
        using ServiceProvider provider = services.AddLogging().BuildServiceProvider();
        object[] all =
        [
            OptionsOf<CatgaOptions>(provider), OptionsOf<CatgaHttpOptions>(provider), OptionsOf<EntityFrameworkOptions>(provider),
            OptionsOf<EventOptions>(provider), OptionsOf<JobOptions>(provider), OptionsOf<KeyedTaskOptions>(provider),
            OptionsOf<MessageSerializerOptions>(provider), OptionsOf<OutboxRelayOptions>(provider),
            OptionsOf<RabbitMqOptions>(provider), OptionsOf<StoreOptions>(provider),
        ];
        return
        [
            .. from options in all
               from property in options.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
               select string.Create(CultureInfo.InvariantCulture, $"{options.GetType().Name}.{property.Name}={property.GetValue(options)}"),
        ];
    }

    private static T OptionsOf<T>(IServiceProvider services)
        where T : class => services.Get<IOptions<T>>().Value;

    private TestService Create(Action<IServiceCollection> register) => new()
    {
        Register = services => register(
            services.AddShop().AddDbContext<ShopContext>(databases.Create()).WithDatabase<ShopContext>().WithSafetyLevel(1)),
    };

    [FromBus]
    internal sealed record Paid : INotification;

    internal sealed record Charge(Guid MessageId) : ICommand, IIdentified;

    private sealed class PaidHandler : INotificationHandler<Paid>, IRequestHandler<Charge>
    {
        public ValueTask HandleAsync(Paid notification, CancellationToken cancellationToken) => default;

        public ValueTask<CatgaResult<Unit>> HandleAsync(Charge request, CancellationToken cancellationToken) => new(Unit.Value);
    }

    private sealed class Tenant : Inbox.IInboxCaller
    {
        public string Name => "north/ann";
    }

    private sealed class IdleTask : IKeyedTask
    {
        public Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
