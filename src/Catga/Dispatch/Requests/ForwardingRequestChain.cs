using System.Diagnostics;

namespace Catga.Dispatch;

/// <summary>Makes the original call instead of the bound one, for a mock, decorator, derived request or null.</summary>
[StackTraceHidden]
internal sealed class ForwardingRequestChain<TRequest, TResponse>(ISender sender) : RequestChain<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public override ValueTask<CatgaResult<TResponse>> SendAsync(
        TRequest request, CancellationToken cancellationToken) =>
        sender.SendAsync((IRequest<TResponse>)request, cancellationToken);
}
