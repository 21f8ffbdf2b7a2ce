using System.Diagnostics.CodeAnalysis;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Redelivery;
using Microsoft.Extensions.Logging;

namespace Catga.Inbox;

/// <summary>
/// Handles each message only once and returns the recorded reply to duplicates. <see cref="HandledOnceAttribute"/> adds
/// this behavior to a chain.
/// </summary>
/// <remarks>
/// <para>
/// While the first message is being handled, duplicates wait for its reply. Successes and most failures are recorded. A
/// duplicate runs the handler again after an exception, a cancellation, or one of the errors
/// <see cref="CatgaErrorCodes.Unavailable"/>, <see cref="CatgaErrorCodes.TimedOut"/>,
/// <see cref="CatgaErrorCodes.Unauthorized"/>, <see cref="CatgaErrorCodes.Forbidden"/> and
/// <see cref="CatgaErrorCodes.Uninitialized"/>, because these say nothing about the message itself. The same applies to
/// a missing leader or an unknown outcome in a cluster, and to any failure while a message is delivered from the outbox
/// or a bus, because its retries must reach the handler.
/// </para>
/// <para>
/// Two messages with the same type and ID count as the same message. Their content is compared only if the store
/// provides an <see cref="IInboxKeys"/>, as the replicated store does. A handler must not resend its own message with
/// the same ID, because it would wait for itself forever.
/// </para>
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="store">Stores the replies.</param>
/// <param name="logger">Logs duplicate messages.</param>
/// <param name="keys">Adds the values that the store compares in addition to the ID; null when there are none.</param>
/// <param name="tenant">Separates the IDs of tenants; null if the application does not declare them.</param>
[RequiresRegistration(typeof(IInboxStore), RequiresRegistrationAttribute.AnyStore)]
public sealed class InboxBehavior<TRequest, TResponse>(
    IInboxStore store,
    ILogger<InboxBehavior<TRequest, TResponse>>? logger = null,
    IInboxKeys? keys = null,
    CurrentTenant? tenant = null)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>, IIdentified
{
    private static readonly string MessageName = MessageNames.Of(typeof(TRequest));
    private static readonly string RecordedName = MessageNames.RecordedName(typeof(TRequest));

    /// <inheritdoc/>
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (request.MessageId == Guid.Empty)
            return CatgaError.Invalid($"{MessageName} must have a {nameof(IIdentified.MessageId)}, but it is empty.");

        if (!request.MayBeRepeated)
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);

        InboxKey key = KeyOf(request);
        InboxTurn<TResponse> turn = await store.BeginAsync<TResponse>(key, cancellationToken).ConfigureAwait(false);
        if (turn.IsFirst)
            return await HandleFirstAsync(key, request, next, cancellationToken).ConfigureAwait(false);

        if (logger is not null)
            InboxLog.Repeated(logger, MessageName, request.MessageId);
        return turn.Reply;
    }

    /// <summary>Finds the reply to an earlier request with the same ID, without running this one.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "A getter of an invalid request can throw anything.")]
    internal ValueTask<InboxTurn<TResponse>> FindAsync(TRequest request, CancellationToken cancellationToken)
    {
        InboxKey key;
        try
        {
            key = KeyOf(request);
        }
        catch (Exception)
        {
            // A request that cannot be serialized has never had a reply.
            return new(InboxTurn<TResponse>.First);
        }

        return FindAsync(key, cancellationToken);
    }

    private InboxKey KeyOf(TRequest request)
    {
        InboxKey key = new(RecordedName, request.MessageId);
        key = keys?.Complete(key, request) ?? (store as IIdentifiesCallers)?.Complete(key) ?? key;
        return tenant?.Separate(key) ?? key;
    }

    private async ValueTask<InboxTurn<TResponse>> FindAsync(InboxKey key, CancellationToken cancellationToken)
    {
        if (keys is IReplyLookup replies)
            return await replies.FindAsync<TResponse>(key, cancellationToken).ConfigureAwait(false);

        InboxTurn<TResponse> turn = await store.BeginAsync<TResponse>(key, cancellationToken).ConfigureAwait(false);
        if (turn.IsFirst)
            await store.AbandonAsync(key, CancellationToken.None).ConfigureAwait(false);
        return turn;
    }

    private async ValueTask<CatgaResult<TResponse>> HandleFirstAsync<TNext>(
        InboxKey key, TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        bool isRecorded = false;
        try
        {
            if (key.Alternate is { } alternate
                && await FindAsync(alternate, cancellationToken).ConfigureAwait(false) is { IsFirst: false } found
                && found.Reply.Error?.Code != ClusterErrorCodes.IdReused)
            {
                return found.Reply;
            }

            // Earlier releases have recorded the replies to idempotency keys without a caller.
            if (tenant is null && IdempotencyKeyOwner.IsOwner(key.Caller) && keys is IReplyLookup replies
                && await replies.FindAsync<TResponse>(key with { Caller = null }, cancellationToken)
                    .ConfigureAwait(false) is { IsFirst: false } earlier)
            {
                return earlier.Reply;
            }

            CatgaResult<TResponse> reply = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            if (reply.FindError(typeof(TRequest)) is not { } error
                || TerminalErrors.InboxRecords(error, keys is IDeliveryOriginProvider { IsDelivery: true }))
            {
                await store.RecordAsync(key, reply, cancellationToken).ConfigureAwait(false);
                isRecorded = true;
            }

            return reply;
        }
        finally
        {
            // This must also run after a cancellation. Otherwise every repeat of the message would wait forever.
            if (!isRecorded)
                await store.AbandonAsync(key, CancellationToken.None).ConfigureAwait(false);
        }
    }
}
