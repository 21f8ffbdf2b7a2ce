using System.Diagnostics;
using Catga.Cluster.Tests.Fakes;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>Measures forwarded answers. The times say nothing on a busy machine, so eng/test leaves it out.</summary>
public sealed class LargeAnswerTests(ITestOutputHelper output)
{
    private const int Megabyte = 1_000_000;
    private const int Rounds = 9;

    [Fact(Explicit = true)]
    public async Task The_time_for_a_forwarded_answer_grows_with_its_size()
    {
        await using TwoNodes nodes = await TwoNodes.StartAsync();
        foreach (int size in (int[])[Megabyte, Megabyte, 4 * Megabyte, 16 * Megabyte])
        {
            List<double> times = [];
            for (int round = 0; round < Rounds; round++)
            {
                long begun = Stopwatch.GetTimestamp();
                CatgaResult<string> catalog = await nodes.Follower.Mediator.SendAsync(new PrintCatalog(size));
                times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
                Assert.Equal(size, catalog.Value.Length);
            }

            times.Sort();
            output.WriteLine($"{size / Megabyte} MB: {times[Rounds / 2]:F0} ms (median of {Rounds}), {times[0]:F0} ms at best");
        }
    }
}

/// <summary>A command with an answer of a given size.</summary>
internal sealed record PrintCatalog(int Letters) : ICommand<string>;

[ForwardToLeader]
internal sealed class PrintCatalogHandler : IRequestHandler<PrintCatalog, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(PrintCatalog request, CancellationToken cancellationToken) =>
        new(new string('x', request.Letters));
}
