using Catga.Execution;
using Catga.Inbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Reads the reply to a command with the context that its handler would get.</summary>
internal sealed class StoredReplyReader<TDbContext>(ReplyStatements replies) : IReadsStoredReplies
    where TDbContext : DbContext
{
    public async Task<CatgaResult<TResponse>?> FindAsync<TResponse>(
        IServiceProvider scope, InboxKey key, CancellationToken cancellationToken)
    {
        var replyKey = ReplyKey.OfCommand(key);
        DbContext context = scope.GetRequiredService<TDbContext>();
        ReplyRow? row = await replies.FindAsync(context, replyKey, cancellationToken).ConfigureAwait(false)
            ?? await replies.FindAlternateAsync(context, replyKey, cancellationToken).ConfigureAwait(false);
        if (row is null)
            return null;
        return replies.Read<TResponse>(row, replyKey);
    }
}
