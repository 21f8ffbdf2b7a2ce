using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Lifetimes;

public sealed class HandlerLifetimeTests : IDisposable
{
    private readonly ServiceProvider _services = TestServiceProviders.Build();

    [Fact]
    public async Task A_handler_without_constructor_parameters_is_a_singleton()
    {
        Assert.Equal(1, await CountInstancesAsync(new AskSingleton()));
    }

    [Fact]
    public async Task A_handler_with_constructor_parameters_is_scoped()
    {
        Assert.Equal(2, await CountInstancesAsync(new AskScoped()));
    }

    [Fact]
    public async Task An_attribute_overrides_the_rule()
    {
        Assert.Equal(1, await CountInstancesAsync(new AskDeclaredSingleton()));
        Assert.Equal(2, await CountInstancesAsync(new AskDeclaredScoped()));
        Assert.Equal(4, await CountInstancesAsync(new AskTransient()));
    }

    [Fact]
    public async Task With_the_root_mediator_only_singletons_are_reused()
    {
        Assert.NotSame(await AskRootAsync(new AskScoped()), await AskRootAsync(new AskScoped()));
        Assert.NotSame(await AskRootAsync(new AskTransient()), await AskRootAsync(new AskTransient()));
        Assert.Same(await AskRootAsync(new AskSingleton()), await AskRootAsync(new AskSingleton()));
    }

    [Fact]
    public async Task The_root_and_all_scopes_use_the_same_singleton()
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();

        object ofScope = (await scope.ServiceProvider.Mediator().SendAsync(new AskSingleton())).Value;
        object ofRoot = (await _services.Mediator().SendAsync(new AskSingleton())).Value;

        Assert.Same(ofRoot, ofScope);
    }

    [Fact]
    public async Task Every_handler_and_behavior_of_a_chain_keeps_its_own_lifetime()
    {
        await using AsyncServiceScope first = _services.CreateAsyncScope();
        await using AsyncServiceScope second = _services.CreateAsyncScope();

        MixedParts once = (await first.ServiceProvider.Mediator().SendAsync(new AskMixed())).Value;
        MixedParts again = (await first.ServiceProvider.Mediator().SendAsync(new AskMixed())).Value;
        MixedParts elsewhere = (await second.ServiceProvider.Mediator().SendAsync(new AskMixed())).Value;

        Assert.Equal(once, again);
        Assert.Same(once.Handler, elsewhere.Handler);
        Assert.NotSame(once.Behavior, elsewhere.Behavior);
    }

    [Fact]
    public async Task All_mediators_of_a_scope_use_the_same_handlers()
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();

        object first = (await scope.ServiceProvider.Mediator().SendAsync(new AskScoped())).Value;
        object second = (await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new AskScoped())).Value;

        Assert.Same(first, second);
    }

    public void Dispose() => _services.Dispose();

    private async Task<object> AskRootAsync(IRequest<object> request) =>
        (await _services.Mediator().SendAsync(request)).Value;

    // Sends two messages in each of two scopes.
    private async Task<int> CountInstancesAsync<TRequest>(TRequest request)
        where TRequest : IRequest<object>
    {
        HashSet<object> handlers = new(ReferenceEqualityComparer.Instance);
        for (int number = 0; number < 2; number++)
        {
            await using AsyncServiceScope scope = _services.CreateAsyncScope();
            handlers.Add((await scope.ServiceProvider.Mediator().SendAsync<TRequest, object>(request)).Value);
            handlers.Add((await scope.ServiceProvider.Mediator().SendAsync<TRequest, object>(request)).Value);
        }

        return handlers.Count;
    }
}
