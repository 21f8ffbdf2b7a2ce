using System.Reflection;
using Polly.Retry;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Makes the delays between the attempts of a command repeatable on the only thread.</summary>
internal static class RetryJitter
{
    // Polly has no API to seed its default generator. If an update changes the field, every seed fails.
    internal static void Seed(int seed)
    {
        object generator = new RetryStrategyOptions().Randomizer.Target!;
        FieldInfo field = generator.GetType().GetField("_random", BindingFlags.NonPublic | BindingFlags.Instance)!;
        ((ThreadLocal<Random>)field.GetValue(generator)!).Value = new(seed);
    }
}
