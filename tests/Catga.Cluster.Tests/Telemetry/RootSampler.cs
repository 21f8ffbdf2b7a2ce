using System.Diagnostics;
using OpenTelemetry.Trace;

namespace Catga.Cluster.Tests.Telemetry;

/// <summary>The sampler of the telemetry guide.</summary>
internal sealed class RootSampler : Sampler
{
    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters) =>
        new(isSampled: samplingParameters.Kind != ActivityKind.Client);
}
