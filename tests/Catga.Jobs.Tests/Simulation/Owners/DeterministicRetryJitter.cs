using System.Reflection;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Seeds the retry jitter on the simulation's only thread, so that the delays between attempts are deterministic.</summary>
internal static class DeterministicRetryJitter
{
    // Polly uses Random.Shared, which has no API for a seed. If an update of .NET changes the fields, every seed fails.
    internal static void Seed(int seed)
    {
        _ = Random.Shared.Next(); // This creates the generator of the thread.
        object generator = Random.Shared.GetType().GetField("t_random", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(obj: null)!;
        Random source = new(seed);
        foreach (FieldInfo state in generator.GetType().GetFields(BindingFlags.NonPublic | BindingFlags.Instance))
            state.SetValue(generator, (ulong)source.NextInt64());
    }
}
