using Catga;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Depot;

/// <summary>Results, timers, queue holds, paused keys and claims.</summary>
/// <remarks>The handlers use existing queues, because the data of older releases lists all queues.</remarks>
internal static class Quotes
{
    internal static void AddQuotes(this IServiceCollection services, DateTimeOffset now)
    {
        ShiftedClock clock = new();
        clock.MoveTo(now);
        services.AddSingleton(clock).AddSingleton<TimeProvider>(clock).AddKeyClaims<Dock>();
    }

    internal static void MapQuotes(this WebApplication app)
    {
        app.MapPost("/clock", (DateTimeOffset now, ShiftedClock clock) => clock.MoveTo(now));
        app.MapBackground<Quote>("/quotes");
        app.MapPost("/results/{text}", async (string text, Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.EnqueueAsync(new Quote(text), id, stop)));
        app.MapGet("/results/{id}", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            (await jobs.GetResultAsync<Price>(id, stop)).Match(
                price => Results.Json(price), error => Results.Json(new { error.Code, error.Details })));
        app.MapPost("/appraisals/{id}", async (Guid id, Grade grade, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.EnqueueAsync(new Appraise(grade), id, stop)));
        app.MapPost("/unload/{text}", async (string text, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.EnqueueAsync(new Unload(text), id: null, stop)));
        app.MapPost("/timers/{owner}/{name}/{text}", async (
            string owner, string name, string text, DateTimeOffset at, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.SetTimerAsync(owner, name, new AddEffect("timed", text), at, stop)));
        app.MapDelete("/timers/{owner}/{name}", async (
            string owner, string name, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.CancelTimerAsync(owner, name, stop)));
        app.MapPost("/gates/{key}/pause", async (string key, IClusterControl control, CancellationToken stop) =>
            AnswerForKey(await control.PauseKeyAsync(nameof(Gatekeeper), key, stop)));
        app.MapPost("/gates/{key}/resume", async (string key, IClusterControl control, CancellationToken stop) =>
            AnswerForKey(await control.ResumeKeyAsync(nameof(Gatekeeper), key, stop)));

        // The claim lasts until the process ends.
        KeyClaim? claim = null;
        app.MapPost("/docks/{key}", async (string key, IKeyClaims<Dock> claims) =>
            Results.Json((claim = await claims.ClaimAsync(key, new Dock(), CancellationToken.None)).Key));
        app.MapGet("/docks/token", () => claim?.FencingToken.Value);
    }

    // A node takes a listed key in its next round, so the client must try again until then.
    private static IResult AnswerForKey(CatgaResult<Unit> result) => result.Error?.Code == CatgaErrorCodes.NotFound
        ? Results.StatusCode(StatusCodes.Status503ServiceUnavailable)
        : Routes.Answer(result);
}

/// <summary>A running clock with a chosen date. Holds and results expire, but tests open them years later.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    private long _shiftTicks;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Volatile.Read(ref _shiftTicks));

    internal void MoveTo(DateTimeOffset now) => Volatile.Write(ref _shiftTicks, (now - base.GetUtcNow()).Ticks);
}

/// <summary>The state of a claim. Its name is part of the stored fence.</summary>
internal sealed class Dock;

/// <summary>A command whose text chooses the stored result: a value, an error, or a value that is too large.</summary>
internal sealed record Quote(string Text) : ICommand<Price>;

internal sealed record Price(string Text, decimal Amount);

[Background(Queue = "exports", KeepsResult = true)]
internal sealed class QuoteHandler(IEffects effects) : IRequestHandler<Quote, Price>
{
    public ValueTask<CatgaResult<Price>> HandleAsync(Quote request, CancellationToken cancellationToken)
    {
        effects.Add("quoted", request.Text);
        return request.Text switch
        {
            "invalid" => new(CatgaError.Invalid(
                new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { ["Text"] = ["Unknown."] })),
            "large" => new(new Price(new string('x', 70_000), 1)),
            _ => new(new Price($"{request.Text} für 2 €", 12.5m)),
        };
    }
}

internal enum Grade { Good, Damaged }

/// <summary>A command with an enum and a result. With the setting <c>HasTrouble</c>, a damaged item fails.</summary>
internal sealed record Appraise(Grade Grade) : ICommand<Price>;

[Background(Queue = "exports", KeepsResult = true)]
internal sealed class AppraiseHandler(IConfiguration settings) : IRequestHandler<Appraise, Price>
{
    public ValueTask<CatgaResult<Price>> HandleAsync(Appraise request, CancellationToken cancellationToken) =>
        request.Grade is Grade.Damaged && settings.GetValue<bool>("HasTrouble")
            ? new(CatgaError.Permanent("No expert is available."))
            : new(new Price($"{request.Grade}", 1));
}

/// <summary>With the setting <c>HasTrouble</c>, this command holds its queue for 12 hours.</summary>
internal sealed record Unload(string Text) : ICommand;

[Background(Queue = "picks")]
internal sealed class UnloadHandler(IEffects effects, CurrentRun run, IConfiguration settings) : IRequestHandler<Unload>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Unload request, CancellationToken cancellationToken)
    {
        if (settings.GetValue<bool>("HasTrouble"))
            return new(run.HoldQueue(TimeSpan.FromHours(12)));

        effects.Add("unloaded", request.Text);
        return new(Unit.Value);
    }
}
