using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

internal sealed record PlainCommand(int Number) : ICommand;

/// <summary>A command that a caller sends with the ID of a different command.</summary>
internal sealed record Other(int Number) : ICommand;

internal sealed record Tick : ICommand;

internal sealed record Keyed(int Number, string Key) : ICommand;

internal sealed record Limited(int Number) : ICommand;

internal sealed record Pages(int Number) : ICommand;

internal sealed record Mail(int Number) : ICommand;

internal sealed record Export(int Number) : ICommand<long>;

internal sealed record Expire(int Number) : ICommand;

/// <summary>Adds a command or an event in a transaction.</summary>
internal sealed record Order(int Number, DateTimeOffset? Time, bool RollsBack) : ICommand;

internal class PlainCommandHandler(HandlerScriptRunner script) : IRequestHandler<PlainCommand>, IRequestHandler<Other>, IRequestHandler<Tick>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PlainCommand request, CancellationToken cancellationToken) =>
        script.RunAsync(nameof(PlainCommand), request.Number, cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(Other request, CancellationToken cancellationToken) =>
        script.RunAsync(nameof(Other), request.Number, cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(Tick request, CancellationToken cancellationToken) =>
        script.RunAsync(nameof(Tick), number: 0, cancellationToken);
}

[Background(MaxAttempts = SimulatedApplication.Attempts, FirstPauseSeconds = 1)]
internal sealed class MarkedHandler(HandlerScriptRunner script) : PlainCommandHandler(script);

[Background(MaxAttempts = SimulatedApplication.Attempts, FirstPauseSeconds = 1)]
[OneAtATime(nameof(Keyed.Key))]
internal sealed class KeyedHandler(HandlerScriptRunner script) : IRequestHandler<Keyed>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Keyed request, CancellationToken cancellationToken) =>
        script.RunAsync(nameof(Keyed), request.Number, cancellationToken);
}

[Background(Queue = SimulatedApplication.Queue, MaxAttempts = SimulatedApplication.Attempts, FirstPauseSeconds = 1, TimeLimitSeconds = 8)]
internal sealed class LimitedHandler(HandlerScriptRunner script, SimulatedProcess replica, CurrentRun run) : IRequestHandler<Limited>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Limited request, CancellationToken cancellationToken)
    {
        if (replica.World.Assignments[request.Number] is not { HoldsQueue: true, Attempts.IsEmpty: true })
            return script.RunAsync(nameof(Limited), request.Number, cancellationToken);

        _ = HandlerScriptRunner.Begin(replica, nameof(Limited), request.Number);
        return new(run.HoldQueue(replica.World.UpTo(5)));
    }
}

[Background(KeepsResult = true, MaxAttempts = SimulatedApplication.Attempts, FirstPauseSeconds = 1)]
internal sealed class ExportHandler(HandlerScriptRunner script) : IRequestHandler<Export, long>
{
    public async ValueTask<CatgaResult<long>> HandleAsync(Export request, CancellationToken cancellationToken)
    {
        _ = await script.RunAsync(nameof(Export), request.Number, cancellationToken);
        return script.Began;
    }
}

[Background(FirstPauseSeconds = 1)]
internal sealed class ExpireHandler(HandlerScriptRunner script) : IRequestHandler<Expire>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Expire request, CancellationToken cancellationToken) =>
        script.RunAsync(nameof(Expire), request.Number, cancellationToken);
}

/// <summary>Leaves its loop when it is canceled, but still returns a success.</summary>
[NotTransactional]
internal sealed class PagesHandler(SimulatedProcess replica) : IRequestHandler<Pages>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Pages request, CancellationToken cancellationToken)
    {
        TrackedWorkItem work = HandlerScriptRunner.Begin(replica, nameof(Pages), request.Number)!;
        int left = 10;
        for (; left > 0 && !cancellationToken.IsCancellationRequested; left--)
            await replica.WaitAsync(TimeSpan.FromMilliseconds(500), CancellationToken.None);
        work.IsFinished |= left == 0;
        return Unit.Value;
    }
}

[Background(MaxAttempts = 1)]
[NotTransactional]
internal sealed class MailHandler(SimulatedProcess replica) : IRequestHandler<Mail>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Mail request, CancellationToken cancellationToken)
    {
        TrackedWorkItem work = HandlerScriptRunner.Begin(replica, nameof(Mail), request.Number)!;
        await replica.WaitAsync(TimeSpan.FromSeconds(4), CancellationToken.None);
        work.IsFinished = true;
        return Unit.Value;
    }
}

internal sealed class OrderHandler(SimulatedProcess replica, IJobScheduler jobs, IOutbox outbox) : IRequestHandler<Order>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Order request, CancellationToken cancellationToken)
    {
        TrackedWorkItem work = replica.World.Assignments[request.Number];
        if (work.Kind == Kind.Event)
            outbox.Enqueue(work.Number % 2 == 0 ? new Amended(work.Number) : new Noted(work.Number), key: work.Key);
        else if (await jobs.AddAsync(work, request.Time) is { } error)
            return error;

        await replica.WaitAsync(replica.World.UpTo(0.3), cancellationToken);
        return request.RollsBack ? CatgaError.Invalid("The caller rolls back.") : Unit.Value;
    }
}
