using Catga;
using Catga.EntityFrameworkCore;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Diary;

public sealed record Write(string Text) : ICommand;

public sealed record Written(string Text) : INotification;

[Transactional]
[UsesOutbox]
internal sealed class WriteHandler(IOutbox outbox) : IRequestHandler<Write>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Write request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Written(request.Text), key: "diary");
        return new(CatgaResult.Success());
    }
}

internal sealed class WrittenHandler(IHostApplicationLifetime application) : INotificationHandler<Written>
{
    public ValueTask HandleAsync(Written notification, CancellationToken cancellationToken)
    {
        Console.WriteLine($"written: {notification.Text}");
        application.StopApplication();
        return default;
    }
}

public sealed class DiaryContext(DbContextOptions<DiaryContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga();
}
