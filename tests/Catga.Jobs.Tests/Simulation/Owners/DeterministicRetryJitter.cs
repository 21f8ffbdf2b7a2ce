using System.Reflection;
using Polly.Retry;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Seeds the retry jitter on the simulation's only thread, so that the delays between attempts are deterministic.</summary>
internal static class DeterministicRetryJitter
{
    // Polly has no API to seed its default generator. If an update changes the field, every seed fails.
    internal static void Seed(int seed)
    {
        object generator = new RetryStrategyOptions().Randomizer.Target!;
        FieldInfo field = generator.GetType().GetField("_random", BindingFlags.NonPublic | BindingFlags.Instance)!;
        ((ThreadLocal<Random>)field.GetValue(generator)!).Value = new(seed);
    }
}
