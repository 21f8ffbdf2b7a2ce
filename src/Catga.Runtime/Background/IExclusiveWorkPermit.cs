namespace Catga.Background;

/// <summary>The exclusive right of one process to do some work. Disposing releases it and never throws.</summary>
internal interface IExclusiveWorkPermit : IAsyncDisposable
{
    /// <summary>Cancelled when the work has to end, because another process does it or is about to.</summary>
    CancellationToken Ending { get; }
}
