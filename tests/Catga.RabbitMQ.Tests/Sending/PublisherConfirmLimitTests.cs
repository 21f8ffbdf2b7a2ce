using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Tests.Sending;

public sealed class PublisherConfirmLimitTests
{
    [Fact]
    public void The_outbox_allows_1000_outstanding_confirms_unless_the_application_sets_a_limit()
    {
        using ServiceProvider usual = new ServiceCollection().AddRabbitMq().BuildServiceProvider();
        using ServiceProvider careful = new ServiceCollection()
            .Configure<OutboxRelayOptions>(options => options.Parallelism = 5).AddRabbitMq().BuildServiceProvider();

        Assert.Equal((1_000, 5), (ReadParallelism(usual), ReadParallelism(careful)));
    }

    private static int ReadParallelism(ServiceProvider services) =>
        services.GetRequiredService<IOptions<OutboxRelayOptions>>().Value.Parallelism;
}
