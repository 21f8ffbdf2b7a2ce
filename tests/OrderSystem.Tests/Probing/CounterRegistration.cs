using Catga;
using Catga.Cluster.DependencyInjection;
using Catga.Inbox;
using Catga.Store;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace OrderSystem.Tests.Probing;

internal static class CounterRegistration
{
    public static IServiceCollection AddCounters(this IServiceCollection services) => services
        .AddSingleton<IStartupFilter, CounterEndpoint>()
        .AddSingleton<IStartupFilter, FillStoreEndpoint>()
        .AddRequestHandler<CountUp, Tally, CountUpHandler>()
        .AddForwardToLeaderBehavior<CountUp, Tally>()
        .AddPipelineBehavior<CountUp, Tally, TransactionalBehavior<CountUp, Tally>>(BehaviorOrder.Transaction)
        .AddPipelineBehavior<CountUp, Tally, InboxBehavior<CountUp, Tally>>(BehaviorOrder.Inbox)
        .AddRequestHandler<ReadTally, Tally, ReadTallyHandler>()
        .AddPipelineBehavior<ReadTally, Tally, LinearizableReadBehavior<ReadTally, Tally>>(
            BehaviorOrder.Transaction);
}
