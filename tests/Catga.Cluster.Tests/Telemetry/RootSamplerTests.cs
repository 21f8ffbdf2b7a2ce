using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace Catga.Cluster.Tests.Telemetry;

public sealed class RootSamplerTests
{
    [Theory]
    [InlineData(ActivityKind.Server)]
    [InlineData(ActivityKind.Consumer)]
    [InlineData(ActivityKind.Internal)]
    public void A_database_call_is_recorded_only_as_part_of_other_work(ActivityKind work)
    {
        using ActivitySource source = new($"{Guid.NewGuid()}");
        TracerProviderBuilder tracing = Sdk.CreateTracerProviderBuilder().AddSource(source.Name);
        tracing.SetSampler(new ParentBasedSampler(new RootSampler()));
        using TracerProvider provider = tracing.Build();
        Activity.Current = null;

        using (Activity? poll = source.StartActivity("poll", ActivityKind.Client))
            Assert.NotEqual(true, poll?.Recorded);

        using Activity? parent = source.StartActivity("work", work);
        using Activity? query = source.StartActivity("query", ActivityKind.Client);
        Assert.True(query?.Recorded);
    }
}
