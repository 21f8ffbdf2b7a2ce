using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;

namespace Catga.Jobs.Tests.Commands.Work;

[Trait("Suite", "Full")]
public sealed class FormerLeaderFencingTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Leader_work_that_stores_a_command_after_its_term_has_ended_is_rejected_before_the_command_is_stored()
    {
        await using BankTestApplication bank = await BankTestApplication.StartAsync(
            SetUp.DatabaseInCluster,
            Registration.Service,
            services => services.Configure<CatgaOptions>(options => options.WarningsAsErrors.Add("CATGA7913")));
        IJobScheduler jobs = bank.Leader.GetRequiredService<IJobScheduler>();
        PlainDeposit deposit = new() { Account = bank.Accounts.Open().Name, Amount = 5 };
        DateTimeOffset later = bank.Clock.GetUtcNow().AddDays(1);
        List<Exception?> failures = [];

        _ = await bank.Leader.GetRequiredService<IClusterCoordinator>().ExecuteIfLeaderAsync(
            async (_, _) =>
            {
                (await jobs.SendAtAsync(deposit, later, null, TestToken)).GetValueOrThrow();
                bank.Cluster.Elect(bank.Cluster.Followers[0]);
                failures.Add(await Record.ExceptionAsync(() => jobs.EnqueueAsync(deposit, null, TestToken).AsTask()));
                failures.Add(await Record.ExceptionAsync(() => jobs.SetTimerAsync("a", "b", deposit, later, TestToken).AsTask()));
                return CatgaResult.Success();
            },
            TestToken);

        Assert.Equal([true, true], failures.Select(failure => failure?.Message.Contains("CATGA7913", StringComparison.Ordinal)));
        Assert.Single((await jobs.FindRunsAsync(new(), TestToken)).GetValueOrThrow());
    }
}
