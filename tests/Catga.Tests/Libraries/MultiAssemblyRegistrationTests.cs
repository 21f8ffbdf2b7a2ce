using BillingLibrary;
using Microsoft.Extensions.DependencyInjection;
using ShopLibrary;

namespace Catga.Tests.Libraries;

/// <summary>Two class libraries and this project each have a module and an <c>AddCatga()</c> method.</summary>
public sealed class MultiAssemblyRegistrationTests
{
    [Fact]
    public async Task AddCatga_of_the_application_registers_the_internal_handlers_of_both_libraries()
    {
        await using ServiceProvider services = TestServiceProviders.Build();
        IMediator mediator = services.Mediator();

        Assert.Equal("order of A", (await mediator.SendAsync(new PlaceOrder("A"))).Value);
        Assert.Equal(3, (await mediator.SendAsync(new Restock("A", 3))).Value);
    }

    [Fact]
    public async Task Messages_with_the_same_name_in_two_libraries_have_different_handlers()
    {
        await using ServiceProvider services = TestServiceProviders.Build();
        IMediator mediator = services.Mediator();

        Assert.Equal("the shop is open", (await mediator.SendAsync(new ShopLibrary.GetStatus())).Value);
        Assert.Equal("all bills are paid", (await mediator.SendAsync(new BillingLibrary.GetStatus())).Value);
    }

    [Fact]
    public async Task Handlers_in_several_projects_run_by_order_and_then_referenced_projects_first()
    {
        await using ServiceProvider services = TestServiceProviders.Build();

        await services.Mediator().PublishAsync(new OrderPlaced("A"));

        Assert.Equal(
            ["the tests look ahead at A", "the shop packs A", "billing bills A", "the tests look at A"],
            services.CallLog());
    }

    [Fact]
    public async Task A_call_in_a_library_uses_the_same_chains()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services.AddTransient<ShopDesk>());
        ShopDesk desk = services.GetRequiredService<ShopDesk>();

        Assert.Equal("order of A", (await desk.PlaceAsync("A", TestContext.Current.CancellationToken)).Value);
        Assert.Equal(3, (await desk.RestockAsync("A", 3, TestContext.Current.CancellationToken)).Value);
    }

    [Fact]
    public async Task AddCatga_of_a_library_registers_the_library_and_its_references()
    {
        await using ServiceProvider shop = new ServiceCollection().AddCallLog().AddShop().BuildChecked();
        await using ServiceProvider billing = new ServiceCollection().AddCallLog().AddBilling().BuildChecked();

        await shop.Mediator().PublishAsync(new OrderPlaced("A"));
        await billing.Mediator().PublishAsync(new OrderPlaced("B"));

        Assert.Equal(["the shop packs A"], shop.CallLog());
        Assert.Equal(["the shop packs B", "billing bills B"], billing.CallLog());
        await Assert.ThrowsAsync<MissingHandlerException>(
            async () => await shop.Mediator().SendAsync(new BillingLibrary.GetStatus()));
    }

    [Fact]
    public async Task Each_handler_is_registered_once_whatever_the_order_of_registration_is()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddCallLog().AddBilling().AddShop().AddCatga().AddShop().BuildChecked();

        await services.Mediator().PublishAsync(new OrderPlaced("A"));

        Assert.Equal(
            ["the tests look ahead at A", "the shop packs A", "billing bills A", "the tests look at A"],
            services.CallLog());
    }

    [Fact]
    public async Task A_test_project_can_replace_the_handler_of_a_library_by_hand()
    {
        await using ServiceProvider real = TestServiceProviders.Build();
        await using ServiceProvider faked = TestServiceProviders.Build(
            services => services.AddScoped<IRequestHandler<PlaceOrder, string>, FakePlaceOrderHandler>());

        Assert.Equal("order of A", (await real.Mediator().SendAsync(new PlaceOrder("A"))).Value);
        Assert.Equal("fake order of A", (await faked.Mediator().SendAsync(new PlaceOrder("A"))).Value);
    }

    [Fact]
    public async Task Calls_in_a_library_use_the_replaced_handler()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddCallLog()
            .AddShop()
            .AddRequestHandler<PlaceOrder, string, FakePlaceOrderHandler>()
            .BuildChecked();

        ShopDesk desk = services.GetRequiredService<ShopDesk>();

        Assert.Equal("fake order of A", (await desk.PlaceAsync("A", TestContext.Current.CancellationToken)).Value);
    }
}
