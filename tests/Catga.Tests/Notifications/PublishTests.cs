using Catga.Tests.Lifetimes;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Notifications;

public sealed class PublishTests
{
    [Fact]
    public async Task A_notification_without_handlers_is_fine()
    {
        await using ServiceProvider services = TestServiceProviders.Build();

        await services.Mediator().PublishAsync(new NobodyListens(1));
        await services.Mediator().PublishAsync((INotification)new NobodyListens(2));
        await services.Mediator().PublishAsync(default(NobodyListensStruct));

        Assert.Empty(services.CallLog());
    }

    [Fact]
    public async Task Handlers_of_the_notification_its_base_class_and_its_interface_run_once_each()
    {
        Assert.Equal(["accounting 5", "paid 5", "payment 5", "every paid"], await PublishAsync(new Paid(5)));
    }

    [Fact]
    public async Task A_notification_without_its_own_handlers_reaches_the_handlers_of_its_base_class()
    {
        Assert.Equal(["payment 5", "every payment"], await PublishAsync(new Refunded(5)));
        Assert.Equal(["payment 5", "every payment"], await PublishAsync(new ChargedTwice(5)));
    }

    [Fact]
    public async Task A_struct_reaches_its_own_handlers_and_those_of_its_interface()
    {
        Assert.Equal(["accounting 5", "donated 5", "every accounting"], await PublishAsync(new Donated(5)));
    }

    [Fact]
    public async Task The_type_of_the_variable_does_not_change_the_handlers()
    {
        await using ServiceProvider services = TestServiceProviders.Build();
        Payment payment = new Paid(5);
        INotification notification = new Paid(5);
        INotification boxed = new Donated(5);
        Charged charged = new ChargedTwice(5);

        await services.Mediator().PublishAsync(payment);
        await services.Mediator().PublishAsync(notification);
        await services.Mediator().PublishAsync(boxed);
        await services.Mediator().PublishAsync(charged);
        await services.Mediator().PublishAsync<IForAccounting>(new Paid(5));

        Assert.Equal(
            [
                "accounting 5", "paid 5", "payment 5", "every paid",
                "accounting 5", "paid 5", "payment 5", "every paid",
                "accounting 5", "donated 5", "every accounting",
                "payment 5", "every payment",
                "accounting 5", "paid 5", "payment 5", "every paid",
            ],
            services.CallLog());
    }

    [Fact]
    public async Task A_notification_can_be_published_by_its_interface_and_then_by_its_own_type()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddNotificationHandler<INotification, EverythingHandler>());

        await services.Mediator().PublishAsync((INotification)new NobodyListens(1));
        await services.Mediator().PublishAsync(new NobodyListens(2));
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        await scope.ServiceProvider.Mediator().PublishAsync(new NobodyListens(3));
        await scope.ServiceProvider.Mediator().PublishAsync((INotification)new NobodyListens(4));

        Assert.Equal(["everything", "everything", "everything", "everything"], services.CallLog());
    }

    [Fact]
    public async Task A_handler_of_all_notifications_runs_once_in_addition_to_the_others()
    {
        string[] lines = await PublishAsync(
            new Paid(5), services => services.AddNotificationHandler<INotification, EverythingHandler>(order: -1));

        Assert.Equal(["everything", "accounting 5", "paid 5", "payment 5", "every paid"], lines);
    }

    [Fact]
    public async Task Handlers_run_by_order_and_then_by_name()
    {
        Assert.Equal(["first", "second", "third", "last"], await PublishAsync(new Lined()));
    }

    [Fact]
    public async Task The_order_decides_when_a_handler_that_was_registered_by_hand_runs()
    {
        string[] lines = await PublishAsync(
            new Lined(), services => services.AddNotificationHandler<Lined, LinedByHand>(order: 1));

        Assert.Equal(["first", "second", "third", "by hand", "last"], lines);
    }

    [Fact]
    public async Task A_handler_that_is_registered_as_its_interface_runs_in_addition_to_the_others()
    {
        string[] lines = await PublishAsync(
            new Lined(), services => services.AddScoped<INotificationHandler<Lined>, LinedByHand>());

        Assert.Equal(["first", "second", "third", "by hand", "last"], lines);
    }

    [Fact]
    public async Task A_generated_registration_and_one_as_the_interface_run_the_handler_once()
    {
        string[] lines = await PublishAsync(
            new Lined(), services => services.AddScoped<INotificationHandler<Lined>, BSecondInLine>());

        Assert.Equal(["first", "second", "third", "last"], lines);
    }

    [Fact]
    public async Task The_shortest_lifetime_of_several_handlers_applies_to_the_chain()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddNotificationHandler<NobodyListens, SilentHandler>()
            .AddScoped<INotificationHandler<NobodyListens>, ScopedListener>()
            .AddSingleton<INotificationHandler<NobodyListens>>(new SilentHandler()));

        await services.Mediator().PublishAsync(new NobodyListens(1));

        Assert.Equal(["listened"], services.CallLog());
    }

    [Fact]
    public async Task With_the_root_mediator_the_handlers_of_one_publication_share_a_new_scope()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services.AddScoped<Connection>());
        Connected first = new([]);
        Connected second = new([]);

        await services.Mediator().PublishAsync(first);
        await services.Mediator().PublishAsync(second);

        Assert.Same(first.Used[0], first.Used[1]);
        Assert.NotSame(first.Used[0], second.Used[0]);
        Assert.Equal(["disposed", "disposed"], services.CallLog());
    }

    [Fact]
    public async Task With_the_mediator_of_a_scope_the_handlers_use_this_scope()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services.AddScoped<Connection>());
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        Connected connected = new([]);

        await scope.ServiceProvider.Mediator().PublishAsync(connected);

        Assert.All(connected.Used, used => Assert.Same(scope.ServiceProvider.GetRequiredService<Connection>(), used));
        Assert.Empty(services.CallLog());
    }

    private static async Task<string[]> PublishAsync<TNotification>(
        TNotification notification, Action<IServiceCollection>? afterCatga = null)
        where TNotification : INotification
    {
        await using ServiceProvider services = TestServiceProviders.Build(afterCatga);
        await services.Mediator().PublishAsync(notification);
        return services.CallLog();
    }

    [NotRegistered]
    private sealed class SilentHandler : INotificationHandler<NobodyListens>
    {
        public ValueTask HandleAsync(NobodyListens notification, CancellationToken cancellationToken) => default;
    }

    [NotRegistered]
    private sealed class ScopedListener(CallLog callLog) : INotificationHandler<NobodyListens>
    {
        public ValueTask HandleAsync(NobodyListens notification, CancellationToken cancellationToken)
        {
            callLog.Note("listened");
            return default;
        }
    }
}
