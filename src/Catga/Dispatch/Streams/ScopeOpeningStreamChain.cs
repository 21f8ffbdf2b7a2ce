using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>
/// Opens a scope for each reader of a stream and disposes it when the reader stops. A mediator outside any scope uses
/// it for scoped chains.
/// </summary>
internal sealed class ScopeOpeningStreamChain<TRequest, TItem>(
    Route route, BoundRoute bound, IServiceScopeFactory scopes)
    : StreamChain<TRequest, TItem>
    where TRequest : IStreamRequest<TItem>
{
    public override async IAsyncEnumerable<TItem> Stream(
        TRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            Chain chain = route.CreateChain(bound, scope.ServiceProvider);
            IAsyncEnumerable<TItem> items = ((StreamChain<TRequest, TItem>)chain).Stream(request, cancellationToken);
            await foreach (TItem item in items.ConfigureAwait(false))
                yield return item;
        }
    }
}
