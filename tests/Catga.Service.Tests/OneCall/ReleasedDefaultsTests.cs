using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Microsoft.Extensions.Hosting;

namespace Catga.Service.Tests.OneCall;

/// <summary>Pins the value of each rule for the four released set-ups. No later release may change a row.</summary>
public sealed class ReleasedDefaultsTests
{
    // The columns are: the individual calls and one call with version 1, and the same with version 2.
    private static readonly Dictionary<string, string> Released = new(StringComparer.Ordinal)
    {
        ["False False True True"] =
            """
            Core: RefusesLateSuccesses KeepsStackTraces HasJitter ListsFailedEvents QueuesMarkedEvents ChecksDerivedTypes
            Core: ReadsIdempotencyKey LeavesHealthToApplication AlwaysSharesQueue
            Database: NestsWithSavepoints DiscardsAtSavepoint BeginsLate DefersMark NoticesLostTransactions
            Database: RefusesUnsafeRepeats RestoresEntities SkipsFailedSave ComparesDataSources SchedulerJoinsTransactions
            Database: SchedulerSavesOnlyRuns SharesRoundTrips RescueWaitsForLease RefusesSharedConnection
            Job: QueuesAllRuns EachProcessPlans TreatsRunsAlike HasJitter KeepsSingleAttempt RefusesLateSuccesses
            Job: RefusesStoppingIds NamesUnsavedChanges ProtectsDeclaredJobs StopsWithHost IdleReplicaTakesNoRuns
            Job: KeepsRecordsOfHandlers NeedsRecordsOfHandlers ChecksMarkedEvents IsolatesPoisonEvents
            """,
        ["False True True True"] =
            """
            Core: RefusesUnknownSettings TrustsEventAttributes RefusesChangedValues RefusesDoubtfulContent
            Core: RefusesAmbiguousValues RefusesUnreadableMembers TrustsExchangeNames MayShareQueue
            Database: RefusesLostChanges QuietsOwnStatements NeedsOwnDatabase
            Job: RefusesRenamedMembers ExpectsReusedIds RecordsHandlers
            """,
        ["False True False True"] =
            """
            Core: EventsGetTransactions EventsSkipDecorator PrefersUtc RefusesUnboundMembers RunsAloneWithoutServer
            Database: WatchesEachHandler
            Job: LeaderTakesLease
            """,
        ["True False True True"] = "Core: KeepsEndpointProtection",
        ["True True True True"] = "Core: AreChosen",
        ["- 4 3 3"] = "Database: BackgroundSixths",
    };

    [Fact]
    public void Each_rule_has_its_released_value_in_each_set_up()
    {
        Dictionary<string, string>[] setUps =
        [
            Read(services => services.UseDefaults(1).AddCatgaEntityFramework<Tables>().AddJobs()),
            Read(services => services.UseDefaults(1).UseDatabase<Tables>()),
            Read(services => services.UseDefaults(2).AddCatgaEntityFramework<Tables>().AddJobs()),
            Read(services => services.UseDefaults(2).UseDatabase<Tables>()),
        ];

        IEnumerable<string> expected =
            from row in Released
            from line in row.Value.Split('\n', StringSplitOptions.TrimEntries)
            from rule in line.Split(' ').Skip(1)
            select $"{line.Split(':')[0]}Defaults.{rule}: {row.Key}";
        Assert.Equal(
            expected.Order(StringComparer.Ordinal),
            setUps[0].Keys.Select(rule => $"{rule}: {string.Join(' ', setUps.Select(each => each[rule]))}")
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_program_that_specifies_no_version_uses_the_version_1_defaults()
    {
        Dictionary<string, string> chosen = Read(services => services.UseDefaults(1).UseDatabase<Tables>());

        Assert.Equal(
            [KeyValuePair.Create("CoreDefaults.AreChosen", "False")],
            Read(services => services.UseDatabase<Tables>()).Except(chosen));
    }

    [Fact]
    public void The_With_methods_use_the_version_2_defaults()
    {
        Assert.Equal(Read(services => services.UseDefaults(2).UseDatabase<Tables>()), Read(services => services.WithDatabase<Tables>()));
        Assert.Equal(Read(services => services.UseDefaults(2).AddCatgaCluster()), Read(services => services.WithCluster()));
        Assert.Equal(
            Read(services => services.UseDefaults(2).UseReplicatedStore(), "CoreDefaults"),
            Read(services => services.WithReplicatedStore(), "CoreDefaults"));
    }

    // The records are internal types of three packages.
    private static Dictionary<string, string> Read(Action<IServiceCollection> setUp, string? only = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        setUp(builder.Services.AddDbContext<Tables>(options => options.UseSqlite("Data Source=unused")).AddWork());
        using IHost host = builder.Build();
        return (
            from service in builder.Services
            where service.ServiceType.Name is "CoreDefaults" or "DatabaseDefaults" or "JobDefaults"
            where only is null || service.ServiceType.Name == only
            let rules = host.Services.GetRequiredService(service.ServiceType)
            from rule in service.ServiceType.GetProperties()
            select ($"{service.ServiceType.Name}.{rule.Name}", $"{rule.GetValue(rules) ?? "-"}"))
            .ToDictionary(StringComparer.Ordinal);
    }

    private sealed class Tables(DbContextOptions<Tables> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }
}
