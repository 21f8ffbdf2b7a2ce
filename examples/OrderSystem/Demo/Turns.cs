using System.ComponentModel;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace OrderSystem.Demo;

/// <summary>Runs one button action at a time on a node, and rejects outdated requests.</summary>
/// <remarks>
/// A request to a paused node waits in its socket, and would take effect after the pause. So the page first reads the
/// node's <c>turn</c> token, and sends it with the request. Each stop, pause and start changes the token.
/// </remarks>
internal sealed class Turns
{
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UsualAnswer = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private volatile string _turn = $"{Guid.NewGuid():N}";
    private volatile Task _action = Task.CompletedTask;

    /// <summary>Returns the current token when the last action has finished.</summary>
    public async Task<string> ReadAsync()
    {
        await _action.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _turn;
    }

    /// <summary>Whether a request may take effect now. A request without a token is never outdated.</summary>
    public bool IsNow(string? turn) => _action.IsCompleted && (turn is null || turn == _turn);

    /// <summary>Responds with 202 and then runs the action, or with 409 if the request can't take effect now.</summary>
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

    // The action would abort the response, so wait until the connection closes. HTTP/2 keeps the connection open.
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
