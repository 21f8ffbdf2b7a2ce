using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Jobs;
using Catga.Jobs.Tests;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Tests.Stores;

/// <summary>Tests the job store on a database. The tables are created as in an application without migrations.</summary>
public abstract class DatabaseJobStoreContractTests : JobStoreContractTests, IAsyncLifetime
{
    private readonly ServiceProvider _services;

    private protected DatabaseJobStoreContractTests(DatabaseServersFixture servers, DatabaseKind kind)
    {
        string connection = DatabaseTestApplication.NewConnection(servers, kind);
        ServiceCollection services = new();
        services.AddLogging();
        services.AddSingleton(TimeProvider.System);
        services.AddDbContext<JobContext>(options => options.UseDatabase(
            kind, connection, dependencies => new NonRetryingExecutionStrategy(dependencies)));
        services.AddCatgaEntityFramework<JobContext>();
        _services = services.BuildServiceProvider(validateScopes: true);
    }

    private protected override IRunStore Store => _services.GetRequiredService<IRunStore>();

    private protected override bool KeepsCommitIndex => false;

    public async ValueTask InitializeAsync()
    {
        await using AsyncServiceScope scope = _services.CreateAsyncScope();
        JobContext context = scope.ServiceProvider.GetRequiredService<JobContext>();
        await context.GetService<IRelationalDatabaseCreator>().CreateAsync();
        await context.CreateCatgaTablesAsync();
        await context.CreateCatgaTablesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _services.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_delayed_command_belongs_to_the_transaction_of_its_handler(bool succeeds)
    {
        CancellationToken testToken = TestContext.Current.CancellationToken;
        JobRun run = CreateRun("", TimeProvider.System.GetUtcNow());
        await using AsyncServiceScope scope = _services.CreateAsyncScope();

        await scope.ServiceProvider.GetRequiredService<ITransactionRunner>().RunAsync<IRunStore, Unit>(
            typeof(JobContext),
            async (store, token) =>
            {
                Assert.True(store.IsInTransaction);
                Assert.True(await store.SaveAsync(new() { Runs = [run] }, token));
                return succeeds ? Unit.Value : CatgaError.Conflict("no");
            },
            Store,
            testToken);

        Assert.Equal(succeeds ? 1 : 0, (await Store.FindRunsAsync([run.Id], testToken)).Count);
    }

    private sealed class JobContext(DbContextOptions<JobContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.UseCatga();
    }
}
