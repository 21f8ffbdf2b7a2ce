using Catga.Benchmarks.Messages;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Benchmarks.Peers;

/// <summary>Catga in a separate container, warmed up with mixed traffic.</summary>
internal static class CatgaPeer
{
    /// <summary>
    /// Creates the container with the scenarios' messages and the given number of generated messages.
    /// </summary>
    internal static IServiceProvider Start(int manyMessages = 10)
    {
        ServiceProvider services = new ServiceCollection()
            .AddScoped<UnitOfWork>()
            .AddCatgaModule(new ChosenMessages(manyMessages))
            .AddPipelineBehavior<
                RunTimeBehaviorRequest, Response, FirstPassThroughBehavior<RunTimeBehaviorRequest, Response>>()
            .AddPipelineBehavior<
                RunTimeBehaviorRequest, Response, SecondPassThroughBehavior<RunTimeBehaviorRequest, Response>>()
            .AddPipelineBehavior<
                RunTimeBehaviorRequest, Response, ThirdPassThroughBehavior<RunTimeBehaviorRequest, Response>>()
            .BuildServiceProvider();
        IMediator mediator = services.GetRequiredService<IMediator>();
        Traffic.Run(
            ManyMessages.All[..manyMessages], message => _ = mediator.SendAsync(message).IsCompletedSuccessfully);
        return services;
    }

    internal static IMediator Mediator(int manyMessages = 10) =>
        Start(manyMessages).GetRequiredService<IMediator>();
}
