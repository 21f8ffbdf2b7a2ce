using System.Diagnostics;

namespace Catga.Dispatch;

/// <summary>Makes the original call of <c>StreamAsync</c> instead of the call that was bound at compile time.</summary>
[StackTraceHidden]
internal sealed class ForwardingStreamChain<TRequest, TItem>(ISender sender) : StreamChain<TRequest, TItem>
    where TRequest : IStreamRequest<TItem>
{
    public override IAsyncEnumerable<TItem> Stream(TRequest request, CancellationToken cancellationToken) =>
        sender.StreamAsync((IStreamRequest<TItem>)request, cancellationToken);
}
