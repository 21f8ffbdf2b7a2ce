using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Outbox;

/// <summary>Restricts the dead letters of a built-in outbox to those of the caller's tenant, if it has one.</summary>
internal sealed class TenantOutboxOperations(IOutboxOperations all, CurrentTenant? current) : IOutboxOperations
{
    private const int PageSize = 100;

    private IOutboxOperations All => all;

    private IOutboxList List => ((IListedOutbox)all).List;

    /// <summary>Registers the operations of an outbox. They are transient, because a scope can have a tenant.</summary>
    internal static void AddTo<TOutbox>(IServiceCollection services)
        where TOutbox : IOutboxOperations, IListedOutbox
    {
        services.TryAddTransient<IOutboxOperations>(Create);
        services.TryAddTransient<IOutboxDeadLetters>(Create);

        static TenantOutboxOperations Create(IServiceProvider provider) =>
            new(provider.GetRequiredService<TOutbox>(), provider.GetService<CurrentTenant>()?.OfCaller);
    }

    /// <summary>Returns the form of an outbox that sees the messages of all tenants, whoever calls it.</summary>
    internal static TOutbox? Unrestricted<TOutbox>(TOutbox? outbox)
        where TOutbox : class, IOutboxDeadLetters =>
        outbox is TenantOutboxOperations restricted ? (TOutbox)restricted.All : outbox;

    /// <summary>Throws if a tenant asks for a count. A request without one, such as a health probe, may ask.</summary>
    internal static void RequireNoTenant(CurrentTenant? caller)
    {
        if (caller?.Id is not null)
        {
            throw new CatgaException(CatgaError.Forbidden(
                "The counts include the messages of all tenants, so a tenant cannot read them. List the tenant's "
                + "messages instead. In an operator's code, call CurrentTenant.EnterAll first."));
        }
    }

    public ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        RequireNoTenant(current);
        return all.GetStatusAsync(cancellationToken);
    }

    public async ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(
        int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        if (current?.Find() is not { } tenant)
            return await all.GetDeadAsync(max, cancellationToken).ConfigureAwait(false);

        List<OutboxMessage> found = [];
        for (long after = 0; found.Count < max;)
        {
            IReadOnlyList<ListedMessage> page =
                await List.ReadAsync(MessageState.Failed, after, PageSize, cancellationToken).ConfigureAwait(false);
            if (page.Count == 0)
                break;

            found.AddRange(page.Select(each => each.Message).Where(message => tenant.IsIn(message.Headers)));
            after = page[^1].Position;
        }

        return [.. found.Take(max)];
    }

    public async ValueTask<CatgaResult<Unit>> ReplayAsync(
        Guid messageId, CancellationToken cancellationToken = default) =>
        await CheckOwnerAsync(messageId, cancellationToken).ConfigureAwait(false)
        ?? await all.ReplayAsync(messageId, cancellationToken).ConfigureAwait(false);

    public async ValueTask<CatgaResult<Unit>> DiscardAsync(
        Guid messageId, CancellationToken cancellationToken = default) =>
        await CheckOwnerAsync(messageId, cancellationToken).ConfigureAwait(false)
        ?? await all.DiscardAsync(messageId, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns an error if the caller has a tenant, and the message is not of that tenant.</summary>
    internal async ValueTask<CatgaError?> CheckOwnerAsync(Guid id, CancellationToken cancellationToken) =>
        current?.Find() is not { } tenant
        || tenant.IsIn((await List.FindAsync(id, cancellationToken).ConfigureAwait(false))?.Message.Headers)
            ? null
            : CatgaError.NotFound($"dead letter {id}");
}
