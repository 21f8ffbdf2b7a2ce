using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Behaviors;

public sealed class AttributeDeclaredBehaviorTests
{
    [Fact]
    public async Task A_handler_without_behaviors_runs_alone()
    {
        Assert.Equal(["handler"], await SendAsync(new WithoutBehaviors()));
    }

    [Fact]
    public async Task Behaviors_on_the_handler_run_by_order()
    {
        Assert.Equal(
            ["> outer", "> inner", "handler", "< inner", "< outer"], await SendAsync(new WithDirectBehaviors()));
    }

    [Fact]
    public async Task A_custom_attribute_adds_its_behaviors()
    {
        Assert.Equal(
            ["> outer", "> middle", "handler", "< middle", "< outer"], await SendAsync(new WithOwnAttribute()));
    }

    [Fact]
    public async Task A_derived_custom_attribute_also_adds_the_behaviors_of_its_base()
    {
        Assert.Equal(
            ["> outer", "> middle", "> inner", "handler", "< inner", "< middle", "< outer"],
            await SendAsync(new WithDerivedAttribute()));
    }

    [Fact]
    public async Task Behaviors_of_the_assembly_run_for_every_matching_request()
    {
        Assert.Equal(
            ["> assembly", "> carried by the assembly", "handler", "< carried by the assembly", "< assembly"],
            await SendAsync(new WithAssemblyBehaviors()));
    }

    [Fact]
    public async Task Behaviors_with_the_same_order_run_by_source()
    {
        string[] lines = await SendAsync(
            new WithTies(),
            services => services.AddPipelineBehavior<WithTies, string, RunTimeTieBehavior<WithTies, string>>());

        Assert.Equal(
            ["> assembly", "> carried by the assembly", "> attribute's", "> handler's", "> run time's", "handler"],
            lines.Take(6));
    }

    [Fact]
    public async Task A_behavior_that_is_declared_twice_runs_once_with_the_order_of_the_most_specific_declaration()
    {
        string[] lines = await SendAsync(new WithRepetition());

        Assert.Equal(["> outer", "> carried by the assembly", "> assembly", "handler"], lines.Take(4));
    }

    [Fact]
    public async Task The_same_chain_runs_for_a_sender_that_knows_only_the_interface()
    {
        await using ServiceProvider services = TestServiceProviders.Build();
        IRequest<string> request = new WithDirectBehaviors();

        CatgaResult<string> result = await services.Mediator().SendAsync(request);

        Assert.Equal("answer", result.Value);
        Assert.Equal(["> outer", "> inner", "handler", "< inner", "< outer"], services.CallLog());
    }

    private static async Task<string[]> SendAsync<TRequest>(
        TRequest request, Action<IServiceCollection>? afterCatga = null)
        where TRequest : IRequest<string>
    {
        await using ServiceProvider services = TestServiceProviders.Build(afterCatga);
        CatgaResult<string> result = await services.Mediator().SendAsync<TRequest, string>(request);
        Assert.Equal("answer", result.Value);
        return services.CallLog();
    }
}
