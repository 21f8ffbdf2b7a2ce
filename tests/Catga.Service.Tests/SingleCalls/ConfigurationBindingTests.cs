using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Microsoft.Extensions.Options;

namespace Catga.Service.Tests.SingleCalls;

public sealed class ConfigurationBindingTests(TestDatabaseFixture databases)
{
    [Theory]
    [InlineData("Catga:Jobs:KeptRuns=abc", "Catga:Jobs:KeptRuns is 'abc'; it must be a whole number")]
    [InlineData("Catga:Jobs:KeptRuns=0", "KeptRuns must be between 1 and 1,000")]
    [InlineData("Catga:Jobs:KeptRuns:0=3", "Catga:Jobs:KeptRuns contains nested settings")]
    [InlineData("Catga:Job:KeptRuns=3", "Catga has no settings with these names: Catga:Job")]
    [InlineData("Catga:Jobs=3", "Catga:Jobs has a value")]
    [InlineData("Catga:Store:MaxStoreByte=9", "Did you mean Catga:Store:MaxStoreBytes")]
    [InlineData("Catga:Store:ReplyWindow=36:00:00", "Catga:Store:ReplyWindow is '36:00:00'; it must be a time span")]
    [InlineData("Cluster:Locks:TimeToLive=5", "Cluster:Locks:TimeToLive is '5'")]
    [InlineData("Cluster:Forwarding:MaxRetry=5", "Cluster:Forwarding:MaxRetry")]
    [InlineData("Jobs:KeptRuns=3", "CATGA7002: Catga does not read Jobs:KeptRuns. Rename it to Catga:Jobs:KeptRuns.")]
    [InlineData("Store:MaxStoreBytes=2000000", "CATGA7002: Catga does not read Store:MaxStoreBytes.")]
    public async Task An_invalid_setting_stops_startup(string setting, string text)
    {
        await using TestService service = WithStore(setting);

        Assert.Contains(text, await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Catga:RabbitMq:Queue=shop", "Catga:RabbitMq has no effect")]
    [InlineData("Cluster:Lease=00:00:05", "Cluster:Lease has no effect")]
    public async Task A_setting_of_an_unused_part_causes_a_warning(string setting, string text)
    {
        await using TestService service = await WithStore(setting).StartAsync();

        Assert.Contains(text, service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Application_sections_named_like_Catga_sections_do_not_stop_startup()
    {
        await using TestService service =
            await WithStore("Store:Name=Bakery", "Jobs:0=baker", "Outbox:BatchSize=all", "Jobs:KeptRuns=3", "Catga:Jobs:KeptRuns=4").StartAsync();

        Assert.StartsWith(
            "Warning: CATGA7005: Catga does not read Outbox:BatchSize.", Assert.Single(service.Warnings.Split('\n')), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setting_overrides_the_value_set_in_code()
    {
        await using TestService service = await new TestService(
            "Catga:Jobs:KeptRuns=4", "Cluster:Lease=00:00:30", "Catga:Database:IsolationLevel=serializable")
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddCatgaEntityFramework<ShopContext>()
                .AddCatgaCluster().AddDatabaseEngine().AddJobs(static jobs => (jobs.KeptRuns, jobs.KeptDelayedCommands) = (5, 6)),
        }.StartAsync();

        JobOptions jobs = service.Services.Get<IOptions<JobOptions>>().Value;
        Assert.Equal((4, 6), ( jobs.KeptRuns, jobs.KeptDelayedCommands));
        Assert.Equal(TimeSpan.FromSeconds(30), service.Services.Get<IOptions<DatabaseEngineOptions>>().Value.Lease);
        Assert.Equal(System.Data.IsolationLevel.Serializable, service.Services.Get<IOptions<EntityFrameworkOptions>>().Value.IsolationLevel);
        Assert.Empty(service.Warnings);
    }

    private static TestService WithStore(params string[] settings) => new(settings)
    {
        Register = static services => services.AddCatgaCluster().AddReplicatedStore().AddJobs(),
    };
}
