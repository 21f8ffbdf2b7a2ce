namespace Catga.TestKit.Waiting;

/// <summary>Limits the wait for a signal, so that a test fails instead of hanging.</summary>
public static class Deadline
{
    /// <summary>The limit of every wait. It allows for a busy machine, so only a fault reaches it.</summary>
    public static readonly TimeSpan Default = TimeSpan.FromMinutes(2);

    /// <summary>A new token that is canceled at the deadline.</summary>
    public static CancellationToken Token => new CancellationTokenSource(Default).Token;

    public static Task<T> InTimeAsync<T>(this ValueTask<T> task) => task.AsTask().WaitAsync(Default);

    public static Task<T> InTimeAsync<T>(this Task<T> task) => task.WaitAsync(Default);

    public static Task InTimeAsync(this Task task) => task.WaitAsync(Default);
}
