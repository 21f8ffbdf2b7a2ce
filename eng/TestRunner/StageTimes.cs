using System.Diagnostics;

namespace TestRunner;

/// <summary>Measures the stages of a run, which follow each other.</summary>
internal sealed class StageTimes
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly List<(string Name, TimeSpan Start)> _stages = [];

    /// <summary>Ends the current stage, and announces the next one.</summary>
    internal void Begin(string name)
    {
        Console.WriteLine($"{name}:");
        _stages.Add((name, Stopwatch.GetElapsedTime(_started)));
    }

    /// <summary>Prints the time of each stage, and the total.</summary>
    internal void Print()
    {
        TimeSpan total = Stopwatch.GetElapsedTime(_started);
        Console.WriteLine($"The run took {(int)total.TotalMinutes} min {total.Seconds} s:");
        IEnumerable<TimeSpan> ends = _stages.Skip(1).Select(stage => stage.Start).Append(total);
        foreach (((string name, TimeSpan start), TimeSpan end) in _stages.Zip(ends))
            Console.WriteLine($"  {(int)(end - start).TotalSeconds,5} s  {name}");
    }
}
