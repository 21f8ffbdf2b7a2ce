using Catga.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Telemetry;

[Collection(NonParallelTelemetryCollection.Name)]
public class RequestInstrumentationTests
{
    [Theory]
    [InlineData(ServiceLifetime.Singleton, false)]
    [InlineData(ServiceLifetime.Scoped, false)]
    [InlineData(ServiceLifetime.Transient, false)]
    [InlineData(ServiceLifetime.Singleton, true)]
    public async Task Every_request_is_recorded_once_whatever_its_chain_consists_of(
        ServiceLifetime lifetime, bool isTraced)
    {
        ServiceCollection services = new();
        services.AddRequestHandler<Measure, int, MeasureHandler>(lifetime);
        if (isTraced)
            services.AddPipelineBehavior<Measure, int, TracingBehavior<Measure, int>>();
        await using ServiceProvider provider = services.BuildServiceProvider();
        RequestInstrumentation.Start(provider);
        using MeasurementRecorder durations = new(CatgaTelemetry.RequestDuration);

        await using AsyncServiceScope scope = provider.CreateAsyncScope();
        foreach (IServiceProvider sender in new[] { provider, scope.ServiceProvider })
        {
            CatgaResult<int> result = await sender.GetRequiredService<ISender>().SendAsync(new Measure());
            Assert.Equal(3, result.Value);
        }

        Assert.Equal(2, durations.Tags.Count(tags => tags.Contains("catga.request.name=ruler.measure")));
    }

    [MessageName("ruler.measure")]
    private sealed record Measure : IQuery<int>;

    [NotRegistered]
    private sealed class MeasureHandler : IRequestHandler<Measure, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(Measure request, CancellationToken cancellationToken) => new(3);
    }
}
