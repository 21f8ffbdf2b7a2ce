using Catga;
using Catga.Cluster;

namespace Probes;

/// <summary>Exceptions, slow handlers and large bodies of forwarded commands.</summary>
internal static class OutcomeProbes
{
    public static async Task RunAsync(ProbeRunner runner)
    {
        foreach (string kind in (string[])["own", "argument", "access", "result", "nested"])
        {
            await runner.RunAsync($"a forwarded exception, {kind}", async (node, _) =>
            {
                try
                {
                    return ProbeRunner.Describe(await node.GetRequiredService<IMediator>().SendAsync(new Fail(kind)));
                }
                catch (Exception failure)
                {
                    return Describe(failure);
                }
            });
        }

        await runner.SendAsync("a slow handler", _ => new Measure("tea", Milliseconds: 2_500));
        await runner.SendAsync("a large command", _ => new Measure(new string('茶', 600_000), Milliseconds: 0));
    }

    private static string Describe(Exception failure) => failure switch
    {
        SeatMissingException missing => $"{missing.Message} {missing.Row} {missing.Hall} {missing.Level} {missing.Data["show"]}",
        ArgumentOutOfRangeException range => $"{range.ParamName} {range.ActualValue}",
        CatgaException refusal => refusal.Error.Code,
        { InnerException: { } cause } => $"{failure.GetType().Name}, from {Describe(cause)}",
        _ => $"{failure.GetType().Name} '{failure.Message}'",
    };
}

internal enum SeatLevel
{
    Floor,
    Balcony,
}

internal sealed class SeatMissingException(int row, string hall) : Exception("No such seat.")
{
    public int Row => row;

    public string Hall { get; } = hall;

    public SeatLevel Level { get; } = SeatLevel.Balcony;
}

internal sealed record Fail(string Kind) : ICommand<int>;

internal sealed record Measure(string Text, int Milliseconds) : ICommand<int>;

[ForwardToLeader]
internal sealed class OutcomeHandler : IRequestHandler<Fail, int>, IRequestHandler<Measure, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Fail request, CancellationToken cancellationToken) => throw request.Kind switch
    {
        "own" => new SeatMissingException(7, "north") { Data = { ["show"] = "late" } },
        "argument" => new ArgumentOutOfRangeException(nameof(request), 70, "Too many."),
        "access" => new UnauthorizedAccessException("Not yours."),
        "result" => new CatgaException(CatgaError.Conflict("Taken.")),
        _ => (Exception)new InvalidOperationException("Not sold.", new SeatMissingException(8, "south") { Data = { ["show"] = 2 } }),
    };

    public async ValueTask<CatgaResult<int>> HandleAsync(Measure request, CancellationToken cancellationToken)
    {
        await Task.Delay(request.Milliseconds, cancellationToken);
        return request.Text.Length;
    }
}
