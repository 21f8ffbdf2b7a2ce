using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Tests.Registration;

/// <summary>Each test replaces a handler with its own implementation.</summary>
public sealed class ReplacedHandlerTests
{
    [Fact]
    public async Task A_singleton_instance_can_replace_a_handler()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddSingleton<IRequestHandler<GetPrice, string>>(new FixedPrice()));

        Assert.Equal("fixed", await AskAsync(services));
    }

    [Fact]
    public async Task The_behaviors_still_run_for_a_replaced_handler()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddSingleton<IRequestHandler<GetPrice, string>>(new FixedPrice()));

        _ = await services.Mediator().SendAsync(new GetPrice());

        Assert.Equal(["> outer", "< outer"], services.CallLog());
    }

    [Fact]
    public async Task A_scoped_handler_can_replace_a_singleton()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddScoped<IRequestHandler<GetTime, string>, ScopedTime>());

        Assert.Equal("scoped", (await services.Mediator().SendAsync(new GetTime())).Value);
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        Assert.Equal("scoped", (await scope.ServiceProvider.Mediator().SendAsync(new GetTime())).Value);
        Assert.Equal(["made", "made"], services.CallLog());
    }

    [Fact]
    public async Task A_replacement_can_be_registered_before_AddCatga()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddSingleton<IRequestHandler<GetPrice, string>>(new FixedPrice())
            .AddCallLog()
            .AddCatga()
            .BuildChecked();

        Assert.Equal("fixed", await AskAsync(services));
    }

    [Fact]
    public async Task A_replacement_can_be_registered_with_Replace()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.Replace(
                ServiceDescriptor.Singleton<IRequestHandler<GetPrice, string>>(new FixedPrice())));

        Assert.Equal("fixed", await AskAsync(services));
    }

    [Fact]
    public async Task The_last_of_several_replacements_is_used()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddScoped<IRequestHandler<GetTime, string>, ScopedTime>()
            .AddSingleton<IRequestHandler<GetTime, string>>(new FixedTime()));

        Assert.Equal("fixed", (await services.Mediator().SendAsync(new GetTime())).Value);
    }

    [Fact]
    public async Task The_registration_of_the_handler_class_itself_can_be_changed()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddScoped(_ => new GetPriceHandler("of the factory")));

        Assert.Equal("of the factory", await AskAsync(services));
    }

    [Fact]
    public async Task AddRequestHandler_replaces_a_handler_and_keeps_its_behaviors()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddRequestHandler<GetPrice, string, FixedPrice>());

        Assert.Equal("fixed", await AskAsync(services));
        Assert.Equal(["> outer", "< outer"], services.CallLog().Take(2));
    }

    [Fact]
    public async Task AddRequestHandler_can_be_called_before_AddCatga()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddRequestHandler<GetPrice, string, FixedPrice>()
            .AddCallLog()
            .AddCatga()
            .BuildChecked();

        Assert.Equal("fixed", await AskAsync(services));
        Assert.Equal(["> outer", "< outer"], services.CallLog().Take(2));
    }

    // Sends the request with a bound call from the root and from a scope, and with a call through the interface.
    private static async Task<string> AskAsync(ServiceProvider services)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        string[] answers =
        [
            (await services.Mediator().SendAsync(new GetPrice())).Value,
            (await scope.ServiceProvider.Mediator().SendAsync(new GetPrice())).Value,
            (await services.Mediator().SendAsync((IRequest<string>)new GetPrice())).Value,
            (await services.Mediator().SendAsync<GetPrice, string>(new GetPrice())).Value,
        ];
        return Assert.Single(answers.Distinct());
    }
}
