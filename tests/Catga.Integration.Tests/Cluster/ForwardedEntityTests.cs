using Catga.Cluster;
using Catga.Integration.Tests.Applications.Desks;
using Catga.Service;
using static Catga.Integration.Tests.Applications.Desks.Works;

namespace Catga.Integration.Tests.Cluster;

/// <summary>A [ForwardToLeader] command contains an entity that a second context of its sender tracks.</summary>
[HandlersOf(typeof(Works))]
public sealed class ForwardedEntityTests : ApplicationTest
{
    [Fact]
    public async Task A_command_for_the_leader_cannot_contain_an_entity_of_a_second_context()
    {
        WebApplicationBuilder builder = CreateNodeBuilder();
        string database = NewSqlite();
        builder.Services.AddDbContext<Archive>(options => options.UseSqlite(database)).AddDesk(database).AddCatga().WithDatabase<Desk>().UseLeader();
        WebApplication app = await StartAsync<Desk>(builder.Build());
        await UntilAsync("a leader", () => app.Services.GetRequiredService<IClusterCoordinator>().IsLeader);

        foreach (bool usesDesk in (bool[])[false, true])
        {
            await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
            if (usesDesk)
                await scope.ServiceProvider.GetRequiredService<Desk>().Set<Row>().CountAsync();
            ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
            Folder tracked = scope.ServiceProvider.GetRequiredService<Archive>().Attach(new Folder { Id = 1 }).Entity;

            Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => sender.SendAsync(new Close(tracked)).AsTask());

            Assert.StartsWith("CATGA7907", refusal.Message);
            Assert.True((await sender.SendAsync(new Close(new() { Id = 2 }))).IsSuccess);
        }
    }

    internal sealed class Folder { public int Id { get; set; } }

    internal sealed class Archive(DbContextOptions<Archive> options) : DbContext(options)
    {
        public DbSet<Folder> Folders => Set<Folder>();
    }

    internal sealed record Close(Folder Folder) : ICommand;

    [ForwardToLeader]
    internal sealed class CloseHandler : IRequestHandler<Close>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Close close, CancellationToken cancellationToken) => Unit.Value;
    }
}
