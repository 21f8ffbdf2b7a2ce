namespace Catga.Background;

/// <summary>The right to do work that only one process may do. Disposing it gives it back, and never throws.</summary>
internal interface IWorkPermit : IAsyncDisposable
{
    /// <summary>Cancelled when the work has to end, because another process does it or is about to.</summary>
    CancellationToken Ending { get; }
}
