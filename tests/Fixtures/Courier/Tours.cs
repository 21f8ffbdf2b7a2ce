using Catga;
using Catga.Jobs;

namespace Courier;

/// <summary>The command of a timer that sets itself for the next stop of a tour.</summary>
/// <param name="Tour">The owner of the timer.</param>
/// <param name="Left">How many stops follow.</param>
internal abstract record TourStop(string Tour, int Left);

// Four commands follow each other, so each replica gets the timer from the other, with and without a transaction.
internal sealed record LoadOnFirst(string Tour, int Left) : TourStop(Tour, Left), ICommand;

internal sealed record LoadOnSecond(string Tour, int Left) : TourStop(Tour, Left), ICommand;

internal sealed record RestOnFirst(string Tour, int Left) : TourStop(Tour, Left), ICommand;

internal sealed record RestOnSecond(string Tour, int Left) : TourStop(Tour, Left), ICommand;

/// <summary>A stop that any replica can run. It takes some time, so that a crash can hit it in the middle.</summary>
internal sealed record Drive(string Tour, int Left) : TourStop(Tour, Left), ICommand;

internal sealed record Note(string Text) : ICommand;

internal sealed class Tours(ISender sender, IJobScheduler jobs, TimeProvider clock)
{
    /// <summary>Adds the entry of a stop, and sets the timer for the next one.</summary>
    public async ValueTask<CatgaResult<Unit>> VisitAsync(TourStop stop, ICommand next, CancellationToken cancellationToken)
    {
        await sender.SendAsync(new Note($"{stop.Tour} {stop.Left}"), cancellationToken).ThrowIfFailedAsync();
        return stop.Left == 0
            ? Unit.Value
            : await jobs.SetTimerAsync(stop.Tour, "stop", next, clock.GetUtcNow(), cancellationToken);
    }
}

internal sealed class NoteHandler(Journal journal) : IRequestHandler<Note>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Note request, CancellationToken cancellationToken) =>
        new(journal.Add(request.Text));
}

[Background(Queue = Replica.First)]
internal sealed class LoadOnFirstHandler(Tours tours) : IRequestHandler<LoadOnFirst>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(LoadOnFirst request, CancellationToken cancellationToken) =>
        tours.VisitAsync(request, new LoadOnSecond(request.Tour, request.Left - 1), cancellationToken);
}

[Background(Queue = Replica.Second)]
internal sealed class LoadOnSecondHandler(Tours tours) : IRequestHandler<LoadOnSecond>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(LoadOnSecond request, CancellationToken cancellationToken) =>
        tours.VisitAsync(request, new RestOnFirst(request.Tour, request.Left - 1), cancellationToken);
}

[Background(Queue = Replica.First)]
[NotTransactional]
internal sealed class RestOnFirstHandler(Tours tours) : IRequestHandler<RestOnFirst>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(RestOnFirst request, CancellationToken cancellationToken) =>
        tours.VisitAsync(request, new RestOnSecond(request.Tour, request.Left - 1), cancellationToken);
}

[Background(Queue = Replica.Second)]
[NotTransactional]
internal sealed class RestOnSecondHandler(Tours tours) : IRequestHandler<RestOnSecond>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(RestOnSecond request, CancellationToken cancellationToken) =>
        tours.VisitAsync(request, new LoadOnFirst(request.Tour, request.Left - 1), cancellationToken);
}

internal sealed class DriveHandler(Tours tours) : IRequestHandler<Drive>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Drive request, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> result = await tours.VisitAsync(request, request with { Left = request.Left - 1 }, cancellationToken);
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(300));
        await work.WaitForNextTickAsync(cancellationToken);
        return result;
    }
}
