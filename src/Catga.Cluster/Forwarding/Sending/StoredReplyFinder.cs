using Catga.Dispatch;
using Catga.Execution;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Reads the reply to a committed command from the database, while no owner can return it.</summary>
internal sealed class StoredReplyFinder(
    CommandExecutor executor,
    CommandCallerResolver caller,
    CommandTargets targets,
    RouteCatalog catalog,
    IHttpContextAccessor http,
    IOptions<RaftClusterConfiguration> cluster,
    IReadsStoredReplies? replies = null)
{
    /// <summary>The requests whose stored reply passes through no behavior of the application on the owner.</summary>
    /// <remarks>Such a behavior may authorize the caller or change the reply, and must run only there.</remarks>
    private HashSet<Type> Readable => field ??=
    [
        .. catalog.Routes.OfType<HandlerRoute>()
            .Where(route => targets.Find(route.MessageType) is { NeedsOwner: true, IsTransactional: true }
                && !Array.Exists(catalog.BehaviorsOf(route), IsApplicationBehaviorOnOwner))
            .Select(route => route.MessageType),
    ];

    /// <summary>Returns the stored reply; null if there is none, or if the database does not respond.</summary>
    public Task<CatgaResult<TResponse>?> FindAsync<TResponse>(
        ForwardedCommand command, CancellationToken cancellationToken)
    {
        if (replies is null || targets.Find(command.Message) is not { } target || !Readable.Contains(target.Type))
            return Task.FromResult<CatgaResult<TResponse>?>(null);

        // The query must not join the sender's transaction, or replace its HTTP context.
        using (ExecutionContext.SuppressFlow())
            return Task.Run(() => ReadAsync<TResponse>(command, target, cancellationToken), cancellationToken);
    }

    private static bool IsApplicationBehaviorOnOwner(BehaviorPart behavior) =>
        behavior.Order is >= BehaviorOrder.ForwardToOwner and <= BehaviorOrder.Transaction
        && !CatgaPackages.Contain(behavior.Type);

    // The scope has the same headers and user as on the owner, because they can select a tenant's database.
    private async Task<CatgaResult<TResponse>?> ReadAsync<TResponse>(
        ForwardedCommand command, CommandTarget target, CancellationToken cancellationToken)
    {
        CommandContext context = command.ToContext() with { Timeout = cluster.Value.Forwarding.AttemptTimeout };
        ReceivedCommand received = new(target, context, command.Body);
        CommandOutcome<CatgaResult<TResponse>?> outcome = await executor.ExecuteAsync(
            received,
            async (services, token) =>
            {
                http.HttpContext = command.ToHttpContext(services, token);
                return CatgaResult<CatgaResult<TResponse>?>.Success(
                    await replies!.FindAsync<TResponse>(services, caller.KeyOf(received), token).ConfigureAwait(false));
            },
            cancellationToken).ConfigureAwait(false);
        return outcome.Result.IsSuccess ? outcome.Result.Value : null;
    }
}
