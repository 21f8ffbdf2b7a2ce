namespace Rollout;

/// <summary>Stands for another service, which answers only as many calls as the test allows.</summary>
internal sealed class SlowApi : IDisposable
{
    private readonly SemaphoreSlim _answers = new(0);
    private int _waiting;

    internal int Waiting => Volatile.Read(ref _waiting);

    public void Dispose() => _answers.Dispose();

    internal void Answer(int count) => _answers.Release(count);

    internal async Task CallAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _waiting);
        try
        {
            await _answers.WaitAsync(cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
