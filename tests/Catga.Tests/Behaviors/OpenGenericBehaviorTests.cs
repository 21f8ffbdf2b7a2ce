using Catga.Dispatch;
using Catga.Generated;
using Catga.Messaging;
using Catga.Tests.Streams;
using Microsoft.Extensions.DependencyInjection;
using ShopLibrary;

namespace Catga.Tests.Behaviors;

/// <summary>Open behaviors that are added at run time to all requests that they fit.</summary>
public sealed class OpenGenericBehaviorTests
{
    [Fact]
    public async Task An_open_behavior_runs_for_requests_of_all_assemblies()
    {
        await using ServiceProvider services =
            TestServiceProviders.Build(services => services.AddPipelineBehavior(typeof(OuterBehavior<,>)));

        _ = await services.Mediator().SendAsync(new WithoutBehaviors());
        _ = await services.Mediator().SendAsync(new GetStatus());

        Assert.Equal(["> outer", "handler", "< outer", "> outer", "< outer"], services.CallLog());
    }

    [Fact]
    public async Task An_open_behavior_can_be_added_before_the_handlers_are_registered()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddCallLog()
            .AddPipelineBehavior(typeof(OuterBehavior<,>))
            .AddCatga()
            .BuildChecked();

        _ = await services.Mediator().SendAsync(new WithoutBehaviors());

        Assert.Equal(["> outer", "handler", "< outer"], services.CallLog());
    }

    // Two rules exist only in the compiler: the runtime does not check "unmanaged", and it allows new() for a type with
    // required members.
    [Fact]
    public void Constraints_select_the_same_requests_at_run_time_as_at_compile_time()
    {
        Type[] behaviors =
        [
            typeof(ForClasses<,>), typeof(ForStructs<,>), typeof(ForEmptyConstructors<,>),
            typeof(ForCommands<,>), typeof(ForQueries<,>), typeof(ForListAnswers<,>), typeof(ForArrayAnswers<,>),
            typeof(ForClassAnswers<,>), typeof(ForNotNullAnswers<,>), typeof(ForComparableAnswers<,>),
            typeof(ForOneRequest<>), typeof(ForOneRequestAndAnswer),
        ];
        HandlerRoute[] routes =
        [
            .. new Catga_TestsModule().CreateRoutes().OfType<HandlerRoute>()
                .Where(route => route.MessageType != typeof(WithRequiredName)),
        ];

        Assert.All(routes, route => Assert.Equal(
            route.Behaviors.Select(part => part.Type).Where(type => behaviors.Contains(DefinitionOf(type))),
            behaviors.Select(type => new OpenBehavior(type, ServiceLifetime.Scoped, order: 0).PartFor(route)?.Type)
                .OfType<Type>()));
        Assert.Contains(routes, route => route.Behaviors.Length >= 5);
    }

    [Theory]
    [InlineData(-2, "> middle > outer > inner")]
    [InlineData(0, "> outer > middle > inner")]
    [InlineData(1, "> outer > inner > middle")]
    public async Task The_order_of_an_open_behavior_decides_its_position(int order, string entered)
    {
        await using ServiceProvider services =
            TestServiceProviders.Build(services => services.AddPipelineBehavior(typeof(MiddleBehavior<,>), order));

        _ = await services.Mediator().SendAsync(new WithDirectBehaviors());

        Assert.Equal(entered, string.Join(' ', services.CallLog().Take(3)));
    }

    [Fact]
    public async Task An_open_behavior_that_is_already_in_the_chain_runs_once()
    {
        await using ServiceProvider services =
            TestServiceProviders.Build(services => services.AddPipelineBehavior(typeof(OuterBehavior<,>), order: 100));

        _ = await services.Mediator().SendAsync(new WithDirectBehaviors());

        Assert.Equal(["> outer", "> inner", "handler", "< inner", "< outer"], services.CallLog());
    }

    [Theory]
    [InlineData(ServiceLifetime.Singleton, "call 1, call 2, call 3, call 4")]
    [InlineData(ServiceLifetime.Scoped, "call 1, call 2, call 1, call 2")]
    [InlineData(ServiceLifetime.Transient, "call 1, call 1, call 1, call 1")]
    public async Task An_open_behavior_has_the_given_lifetime(ServiceLifetime lifetime, string calls)
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddPipelineBehavior(typeof(CountingBehavior<>), lifetime: lifetime));

        for (int number = 0; number < 2; number++)
        {
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            _ = await scope.ServiceProvider.Mediator().SendAsync(new WithoutBehaviors());
            _ = await scope.ServiceProvider.Mediator().SendAsync(new WithoutBehaviors());
        }

        Assert.Equal(calls, string.Join(", ", services.CallLog().Where(line => line != "handler")));
    }

    [Fact]
    public async Task An_open_behavior_for_streams_runs_for_stream_requests()
    {
        await using ServiceProvider services =
            TestServiceProviders.Build(services => services.AddPipelineBehavior(typeof(NotedStream<,>)));

        Assert.Equal("ab", string.Concat(
            await services.Mediator().StreamAsync(new Letters("ab")).ToArrayAsync(TestContext.Current.CancellationToken)));

        Assert.Equal(["stream opens", "stream closes"], services.CallLog());
    }

    [Fact]
    public void The_request_registry_contains_open_behaviors()
    {
        using ServiceProvider services =
            TestServiceProviders.Build(services => services.AddPipelineBehavior(typeof(OuterBehavior<,>)));
        BehaviorsOfOneRequest visitor = new();

        services.GetRequiredService<IRequestRegistry>().Accept(visitor);

        Assert.Equal([typeof(OuterBehavior<WithoutBehaviors, string>)], visitor.Behaviors);
    }

    [Theory]
    [InlineData(typeof(CallLog))]
    [InlineData(typeof(NotedBehavior<,>))]
    public void A_type_that_is_not_a_behavior_class_is_refused(Type type)
    {
        ArgumentException refusal =
            Assert.Throws<ArgumentException>(() => new ServiceCollection().AddPipelineBehavior(type));

        Assert.Contains(type.Name, refusal.Message, StringComparison.Ordinal);
    }

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private sealed class BehaviorsOfOneRequest : IRequestVisitor
    {
        internal IReadOnlyList<Type> Behaviors { get; private set; } = [];

        public void Visit<TRequest, TResponse>(string name, IReadOnlyList<Type> behaviors)
            where TRequest : IRequest<TResponse> =>
            Behaviors = typeof(TRequest) == typeof(WithoutBehaviors) ? behaviors : Behaviors;
    }
}
