using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>Asks for the numbers from 0 up to, not including, <paramref name="Count"/>.</summary>
public sealed record NumberStreamRequest(int Count) : IStreamRequest<int>;

public sealed class NumberStreamRequestHandler : IStreamRequestHandler<NumberStreamRequest, int>
{
    public async IAsyncEnumerable<int> HandleAsync(
        NumberStreamRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await default(ValueTask);
        for (int number = 0; number < request.Count; number++)
            yield return number;
    }
}
