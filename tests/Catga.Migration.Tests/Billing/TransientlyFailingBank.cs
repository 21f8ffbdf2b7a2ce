using System.Collections.Concurrent;
using Shop.Billing;

namespace Catga.Migration.Tests.Billing;

/// <summary>A bank whose first two calls fail.</summary>
internal sealed class TransientlyFailingBank : IBank
{
    private const int Failures = 2;

    internal ConcurrentQueue<string> Calls { get; } = [];

    public Task ChargeAsync(string card, decimal amount, CancellationToken cancellationToken)
    {
        bool fails = Calls.Count < Failures;
        Calls.Enqueue(fails ? $"{card} fails" : $"{card} pays {amount}");
        return fails ? throw new HttpRequestException("The bank does not answer.") : Task.CompletedTask;
    }
}
