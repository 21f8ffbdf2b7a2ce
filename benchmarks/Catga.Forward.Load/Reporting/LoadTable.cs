using System.Globalization;
using Catga.Forward.Load.Loads;
using Catga.Raft.Load.Reporting;

namespace Catga.Forward.Load.Reporting;

/// <summary>The table as Markdown. The ratios are those of the medians over the rounds, to the JSON POST.</summary>
internal static class LoadTable
{
    public static void Write(TextWriter writer, IEnumerable<Measurement> rounds)
    {
        writer.WriteLine(
            "| from a follower | in flight | median | × POST | p99 | requests/s | × POST | CPU per call | failed |");
        writer.WriteLine("|---|---:|---:|---:|---:|---:|---:|---:|---:|");
        List<string> shares = [];
        foreach (IGrouping<int, Measurement> load in rounds.GroupBy(each => each.InFlight))
        {
            Measurement[] targets =
                [.. load.GroupBy(each => each.Target).Select(each => Measurement.MedianOf([.. each]))];
            foreach (Measurement target in targets)
                writer.WriteLine(LineOf(target, targets.Single(each => each.Target == LoadTargets.Typed)));
            Measurement? posted = Array.Find(targets, each => each.Target == LoadTargets.PostedWrite);
            Measurement? forwarded = Array.Find(targets, each => each.Target == LoadTargets.Write);
            if (posted is null || forwarded is null)
                continue;

            shares.Add(string.Create(
                CultureInfo.InvariantCulture,
                $"{load.Key} in flight: {forwarded.WritesPerSecond / posted.WritesPerSecond:0.00}"));
        }

        writer.WriteLine();
        writer.WriteLine(
            $"Forwarded writes, compared with writes that are posted to the leader: {string.Join(", ", shares)}");
    }

    /// <summary>Divides the requests per second by those of another build in the same round.</summary>
    public static void WriteComparison(TextWriter writer, IEnumerable<Measurement> own, IEnumerable<Measurement> other)
    {
        writer.WriteLine();
        writer.WriteLine("| requests/s beside the other build | in flight | median ratio | lowest | highest | CPU |");
        writer.WriteLine("|---|---:|---:|---:|---:|---:|");
        foreach (var load in own.Where(each => other.Any(same => same.Target == each.Target)).Zip(other)
            .GroupBy(pair => (pair.First.Target, pair.First.InFlight)))
        {
            double[] ratios =
                [.. load.Select(pair => pair.First.WritesPerSecond / pair.Second.WritesPerSecond).Order()];
            double[] costs = [.. load.Select(pair => pair.First.ProcessorTime / pair.Second.ProcessorTime).Order()];
            writer.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {Name(load.Key.Target)} | {load.Key.InFlight} | {ratios[ratios.Length / 2]:0.00} "
                + $"| {ratios[0]:0.00} | {ratios[^1]:0.00} | {costs[costs.Length / 2]:0.00} |"));
        }
    }

    private static string LineOf(Measurement each, Measurement post) => string.Create(
        CultureInfo.InvariantCulture,
        $"| {Name(each.Target)} | {each.InFlight} | {each.P50.TotalMicroseconds:N0} µs "
        + $"| {each.P50 / post.P50:0.00} | {each.P99.TotalMicroseconds:N0} µs | {each.WritesPerSecond:N0} "
        + $"| {each.WritesPerSecond / post.WritesPerSecond:0.00} | {each.ProcessorTime.TotalMicroseconds:N0} µs "
        + $"| {each.Failures} |");

    private static string Name(string target) => target switch
    {
        LoadTargets.Bare => "`HttpClient` POST of bytes, to an endpoint that reads them",
        LoadTargets.Typed => "`HttpClient` POST of an object as JSON, to a minimal API",
        LoadTargets.PostedWrite => "`HttpClient` POST to an endpoint of the leader that writes to the store",
        LoadTargets.Write => "`SendAsync` of a `[ForwardToLeader]` command that writes to the store",
        LoadTargets.Owner => "`SendAsync` of a `[ForwardToOwner]` command, to the other follower",
        LoadTargets.User => "`SendAsync` of a `[ForwardToLeader]` command with a signed-in user",
        _ => "`SendAsync` of a `[ForwardToLeader]` command",
    };
}
