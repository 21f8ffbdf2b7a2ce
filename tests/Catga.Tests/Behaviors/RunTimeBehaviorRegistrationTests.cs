using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Behaviors;

public sealed class RunTimeBehaviorRegistrationTests
{
    [Fact]
    public async Task A_behavior_that_is_added_to_one_request_runs_only_for_this_request()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddPipelineBehavior<WithoutBehaviors, string, InnerBehavior<WithoutBehaviors, string>>());

        _ = await services.Mediator().SendAsync(new WithoutBehaviors());
        _ = await services.Mediator().SendAsync(new WithAssemblyBehaviors());

        Assert.Equal(["> inner", "handler", "< inner"], services.CallLog().Take(3));
        Assert.DoesNotContain("> inner", services.CallLog().Skip(3));
    }

    [Fact]
    public async Task A_behavior_can_be_added_before_the_handlers_are_registered()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddCallLog()
            .AddPipelineBehavior<WithoutBehaviors, string, InnerBehavior<WithoutBehaviors, string>>()
            .AddCatga()
            .BuildChecked();

        _ = await services.Mediator().SendAsync(new WithoutBehaviors());

        Assert.Equal(["> inner", "handler", "< inner"], services.CallLog());
    }

    [Theory]
    [InlineData(-2, "> middle > outer > inner")]
    [InlineData(0, "> outer > middle > inner")]
    [InlineData(1, "> outer > inner > middle")]
    public async Task The_order_of_a_run_time_behavior_decides_its_position(int order, string entered)
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddPipelineBehavior<WithDirectBehaviors, string, MiddleBehavior<WithDirectBehaviors, string>>(order));

        _ = await services.Mediator().SendAsync(new WithDirectBehaviors());

        Assert.Equal(entered, string.Join(' ', services.CallLog().Take(3)));
    }

    [Fact]
    public async Task A_behavior_that_is_already_in_the_chain_keeps_its_position_and_runs_once()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddPipelineBehavior<WithDirectBehaviors, string, OuterBehavior<WithDirectBehaviors, string>>(order: 100));

        _ = await services.Mediator().SendAsync(new WithDirectBehaviors());

        Assert.Equal(["> outer", "> inner", "handler", "< inner", "< outer"], services.CallLog());
    }

    [Fact]
    public async Task A_behavior_that_is_added_twice_runs_once()
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddPipelineBehavior<WithoutBehaviors, string, InnerBehavior<WithoutBehaviors, string>>()
            .AddPipelineBehavior<WithoutBehaviors, string, InnerBehavior<WithoutBehaviors, string>>());

        _ = await services.Mediator().SendAsync(new WithoutBehaviors());

        Assert.Equal(["> inner", "handler", "< inner"], services.CallLog());
    }

    [Fact]
    public void Adding_a_behavior_to_a_request_without_a_handler_is_refused()
    {
        using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddPipelineBehavior<NobodyAnswers, string, InnerBehavior<NobodyAnswers, string>>());

        InvalidOperationException refusal = Assert.Throws<InvalidOperationException>(services.Mediator);

        Assert.Contains(nameof(NobodyAnswers), refusal.Message, StringComparison.Ordinal);
        Assert.Contains("InnerBehavior", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServiceLifetime.Singleton, "call 1, call 2, call 3, call 4")]
    [InlineData(ServiceLifetime.Scoped, "call 1, call 2, call 1, call 2")]
    [InlineData(ServiceLifetime.Transient, "call 1, call 1, call 1, call 1")]
    public async Task A_run_time_behavior_has_the_given_lifetime(ServiceLifetime lifetime, string calls)
    {
        await using ServiceProvider services = TestServiceProviders.Build(services => services
            .AddPipelineBehavior<WithoutBehaviors, string, CountingBehavior<WithoutBehaviors>>(lifetime: lifetime));

        for (int number = 0; number < 2; number++)
        {
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            _ = await scope.ServiceProvider.Mediator().SendAsync(new WithoutBehaviors());
            _ = await scope.ServiceProvider.Mediator().SendAsync(new WithoutBehaviors());
        }

        Assert.Equal(calls, string.Join(", ", services.CallLog().Where(line => line != "handler")));
    }
}
