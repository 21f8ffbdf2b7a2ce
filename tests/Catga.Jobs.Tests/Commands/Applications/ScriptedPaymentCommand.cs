namespace Catga.Jobs.Tests.Commands.Applications;

[FromBus]
[MessageName(Name)]
internal sealed record Pay(Guid MessageId, int Amount) : ICommand, IIdentified
{
    internal const string Name = "bank.pay";
}

/// <summary>Saves the payment in the application's store, and then runs the test's script.</summary>
[NotHandledOnce]
internal sealed class PayHandler(Script script, BankContext database) : IRequestHandler<Pay, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Pay request, CancellationToken cancellationToken)
    {
        database.Add(new Booking { Amount = request.Amount });
        await script.RunAsync(cancellationToken);
        return Unit.Value;
    }
}

/// <summary>Controls the payment handlers of all nodes, and counts their calls.</summary>
internal sealed class Script
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _runs;

    internal int Runs => Volatile.Read(ref _runs);

    internal Task Begun => _begun.Task;

    /// <summary>The number of initial runs that block until they are canceled or <see cref="LetEnd"/> is called.</summary>
    internal int WaitingRuns { get; set; }

    internal void LetEnd() => _mayEnd.TrySetResult();

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        int run = Interlocked.Increment(ref _runs);
        _begun.TrySetResult();
        if (run <= WaitingRuns)
            await _mayEnd.Task.WaitAsync(cancellationToken);
    }
}
