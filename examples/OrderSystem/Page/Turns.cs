using System.ComponentModel;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace OrderSystem.Page;

/// <summary>Lets a node do what one button says at a time, and never what a button has said long ago.</summary>
/// <remarks>
/// A request to a paused node waits in its socket, and would take effect after the pause. So the page first reads the
/// node's turn, and sends it with the request. Each stop, pause and start ends the turn.
/// </remarks>
internal sealed class Turns
{
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UsualAnswer = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private volatile string _turn = $"{Guid.NewGuid():N}";
    private volatile Task _action = Task.CompletedTask;

    /// <summary>Returns the turn, as soon as the last action is over.</summary>
    public async Task<string> ReadAsync()
    {
        await _action.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _turn;
    }

    /// <summary>Whether a request may have an effect now. One without a turn is meant for any turn.</summary>
    public bool IsNow(string? turn) => _action.IsCompleted && (turn is null || turn == _turn);

    /// <summary>Answers with 202 and then runs the action, or with 409 if it is not the request's turn.</summary>
    public IResult Take(string? turn, HttpContext context, Action action)
    {
        lock (_lock)
        {
            if (!IsNow(turn))
                return Results.Conflict();

            _action = RunAsync(action, AwaitAnswerAsync(context));
            return Results.Accepted();
        }
    }

    // The action would cut off the answer, which has left when its connection is closed. HTTP/2 keeps that open.
    private static Task AwaitAnswerAsync(HttpContext context)
    {
        if (!HttpProtocol.IsHttp11(context.Request.Protocol))
            return Task.Delay(UsualAnswer, CancellationToken.None);
        context.Response.Headers.Connection = "close";
        return Task.Delay(
            LongestAnswer, context.Features.GetRequiredFeature<IConnectionLifetimeFeature>().ConnectionClosed);
    }

    private async Task RunAsync(Action action, Task answered)
    {
        await answered.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        try
        {
            action();
        }
        catch (Win32Exception failure)
        {
            await Console.Error.WriteLineAsync($"The button did nothing: {failure.Message}");
        }

        _turn = $"{Guid.NewGuid():N}";
    }
}
