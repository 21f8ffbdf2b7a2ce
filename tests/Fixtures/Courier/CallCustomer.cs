using Catga;
using Catga.Jobs;

namespace Courier;

/// <summary>A command that holds its queue on one replica, and succeeds on the other.</summary>
internal sealed record CallCustomer(string Text, string HeldBy) : ICommand;

[Background(Queue = "calls")]
internal sealed class CallCustomerHandler(Journal journal, Replica replica, CurrentRun run) : IRequestHandler<CallCustomer>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CallCustomer request, CancellationToken cancellationToken) =>
        request.HeldBy == replica.Name ? new(run.HoldQueue(TimeSpan.FromSeconds(4))) : new(journal.Add(request.Text));
}
