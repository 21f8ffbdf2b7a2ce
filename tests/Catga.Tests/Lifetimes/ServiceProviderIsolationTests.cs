using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Lifetimes;

public sealed class ServiceProviderIsolationTests
{
    [Fact]
    public async Task Two_containers_share_nothing()
    {
        await using ServiceProvider first = TestServiceProviders.Build();
        await using ServiceProvider second = TestServiceProviders.Build();

        await AssertNothingIsSharedAsync(first, second);
    }

    [Fact]
    public async Task Two_containers_built_from_one_service_collection_share_nothing()
    {
        IServiceCollection services = new ServiceCollection().AddCallLog().AddCatga();
        await using ServiceProvider first = services.BuildChecked();
        await using ServiceProvider second = services.BuildChecked();

        await AssertNothingIsSharedAsync(first, second);
    }

    [Fact]
    public async Task A_container_still_works_after_another_one_is_disposed()
    {
        await using ServiceProvider survivor = TestServiceProviders.Build();
        await using (ServiceProvider other = TestServiceProviders.Build())
            _ = await other.Mediator().SendAsync(new AskSingleton());

        Assert.True((await survivor.Mediator().SendAsync(new AskSingleton())).IsSuccess);
        Assert.True((await survivor.Mediator().SendAsync(new AskScoped())).IsSuccess);
    }

    [Fact]
    public async Task Replacing_a_handler_in_one_container_does_not_change_another_one()
    {
        await using ServiceProvider replaced = TestServiceProviders.Build(
            services => services.AddSingleton<IRequestHandler<AskSingleton, object>>(new AnswerWithText()));
        await using ServiceProvider plain = TestServiceProviders.Build();

        Assert.Equal("replaced", (await replaced.Mediator().SendAsync(new AskSingleton())).Value);
        Assert.IsType<AskSingletonHandler>((await plain.Mediator().SendAsync(new AskSingleton())).Value);
        Assert.Equal("replaced", (await replaced.Mediator().SendAsync(new AskSingleton())).Value);
    }

    private static async Task AssertNothingIsSharedAsync(ServiceProvider first, ServiceProvider second)
    {
        object ofFirst = (await first.Mediator().SendAsync(new AskSingleton())).Value;
        object ofSecond = (await second.Mediator().SendAsync(new AskSingleton())).Value;
        AskScopedHandler scopedOfFirst = (AskScopedHandler)(await first.Mediator().SendAsync(new AskScoped())).Value;
        AskScopedHandler scopedOfSecond = (AskScopedHandler)(await second.Mediator().SendAsync(new AskScoped())).Value;

        Assert.NotSame(ofFirst, ofSecond);
        Assert.Same(ofFirst, (await first.Mediator().SendAsync(new AskSingleton())).Value);
        Assert.Same(first.GetRequiredService<CallLog>(), scopedOfFirst.CallLog);
        Assert.Same(second.GetRequiredService<CallLog>(), scopedOfSecond.CallLog);
    }

    [NotRegistered]
    private sealed class AnswerWithText : IRequestHandler<AskSingleton, object>
    {
        public ValueTask<CatgaResult<object>> HandleAsync(AskSingleton request, CancellationToken cancellationToken) =>
            new("replaced");
    }
}
