using System.Diagnostics;

namespace Catga.Dispatch;

/// <summary>Makes the original call of <c>SendAsync</c> with two type arguments instead of the bound call.</summary>
[StackTraceHidden]
internal sealed class ForwardingTypedChain<TRequest, TResponse>(ISender sender) : RequestChain<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public override ValueTask<CatgaResult<TResponse>> SendAsync(
        TRequest request, CancellationToken cancellationToken) =>
        sender.SendAsync<TRequest, TResponse>(request, cancellationToken);
}
