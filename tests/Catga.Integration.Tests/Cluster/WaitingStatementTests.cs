using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.Service;
using Catga.Testing;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Cluster;

public sealed class WaitingStatementTests : ApplicationTest
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, "catga.fenced", "tea")]
    [InlineData(false, null, "coffee")]
    public async Task An_update_that_has_waited_for_a_row_commits_only_if_no_other_node_has_led(bool changesLeader, string? code, string item)
    {
        string database = NewPostgres();
        await using Office rival = new(new DbContextOptionsBuilder<Office>().UseNpgsql(database).Options);
        await rival.Database.EnsureCreatedAsync(TestToken);
        await rival.Add(new Purchase(Guid.NewGuid(), "tea")).Context.SaveChangesAsync(TestToken);
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddDbContext<Office>(options => options.UseNpgsql(database)).AddCatga().WithDatabase<Office>().UseLeader(), nodes: 2, TestToken);
        await using var blocking = await rival.Database.BeginTransactionAsync(TestToken);
        await rival.Purchases.ExecuteUpdateAsync(row => row.SetProperty(each => each.Item, "tea"), TestToken);
        Task<string?> updating = UpdateOnAsync(cluster.Leader, office => office.Purchases);
        await UntilAsync("the update waits", () => rival.Database
            .SqlQuery<bool>($"SELECT true AS \"Value\" FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))").AnyAsync());

        if (changesLeader)
        {
            cluster.Elect(cluster.Followers[0]);
            Assert.Null(await UpdateOnAsync(cluster.Leader, office => office.Purchases.Where(each => each.Item == "milk")));
        }

        await blocking.CommitAsync(TestToken);

        Assert.Equal((code, item), (await updating, (await rival.Purchases.AsNoTracking().SingleAsync(TestToken)).Item));
    }

    /// <summary>Returns the error code of the update. Like a paused process, it does not notice its cancellation.</summary>
    private static async Task<string?> UpdateOnAsync(TestNode node, Func<Office, IQueryable<Purchase>> rows)
    {
        IClusterCoordinator coordinator = node.Services.GetRequiredService<IClusterCoordinator>();
        await coordinator.WaitForLeadershipAsync(Deadline.Token);
        await using AsyncServiceScope scope = node.Services.CreateAsyncScope();
        Exception? failure = null;
        _ = await coordinator.ExecuteIfLeaderAsync<Unit>(async (_, _) =>
        {
            failure = await Record.ExceptionAsync(() => rows(scope.ServiceProvider.GetRequiredService<Office>())
                .ExecuteUpdateAsync(row => row.SetProperty(each => each.Item, "coffee"), CancellationToken.None));
            return Unit.Value;
        }).InTimeAsync();
        return failure is CatgaException refusal ? refusal.Error.Code : failure?.ToString();
    }
}
