using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Newsletter;

/// <summary>What the endpoints of the application call.</summary>
internal interface INewsletter
{
    /// <summary>Stores a reader, welcomes them now, and asks for their opinion after a while.</summary>
    /// <returns>The id with which the question can be cancelled.</returns>
    Task<string> SubscribeAsync(string address, TimeSpan askAfter);

    Task CancelQuestionAsync(string id);

    Task SendDigestNowAsync();
}

public interface IMailServer
{
    Task SendAsync(string text, CancellationToken cancellationToken);
}

internal sealed record Reader(Guid Id, string Address);

public sealed class NewsContext(DbContextOptions<NewsContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Reader>().HasIndex(reader => reader.Address).IsUnique();
        modelBuilder.UseCatga();
    }
}
