using Catga.Inbox;

namespace Catga.Service.Defaults;

/// <summary>Gives a repeated command its recorded reply, although a validator rejects it by now.</summary>
/// <remarks>A rule can depend on the time, or on the data that the first command has stored.</remarks>
internal sealed class InvalidRepeatBehavior<TRequest, TResponse>(IServiceProvider services)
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

        InboxTurn<TResponse> earlier = await ActivatorUtilities
            .CreateInstance<InboxBehavior<TRequest, TResponse>>(services)
            .FindAsync(request, cancellationToken).ConfigureAwait(false);
        return earlier is { IsFirst: false, Reply.IsSuccess: true } ? earlier.Reply : result;
    }
}
