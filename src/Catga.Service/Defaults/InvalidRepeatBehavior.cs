using Catga.Cluster;
using Catga.Inbox;

namespace Catga.Service.Defaults;

/// <summary>Gives a repeated command its recorded reply, although a validator rejects it by now.</summary>
/// <remarks>A rule can depend on the time, or on the data that the first command has stored.</remarks>
internal sealed class InvalidRepeatBehavior<TRequest, TResponse>(IServiceProvider services, CommandScope commands)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>, IIdentified
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        if (result.Error?.Code != CatgaErrorCodes.Invalid || !request.MayBeRepeated)
            return result;

        // Other nested commands can be using the transaction's connection. Their sender has its own reply.
        if (commands.Context.Transaction is not null)
            return result;

        InboxTurn<TResponse> earlier = await ActivatorUtilities
            .CreateInstance<InboxBehavior<TRequest, TResponse>>(services)
            .FindAsync(request, cancellationToken).ConfigureAwait(false);
        return earlier is { IsFirst: false, Reply.IsSuccess: true } ? earlier.Reply : result;
    }
}
