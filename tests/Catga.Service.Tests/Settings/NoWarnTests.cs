using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.Store;

namespace Catga.Service.Tests.Settings;

public sealed class NoWarnTests(TestDatabaseFixture databases)
{
    private const string WithoutPrefix = "Jobs:MaxConcurrency=3";
    private const string UnusedSection = "Catga:RabbitMq:Queue=shop";

    [Theory]
    [InlineData("CATGA3901 CATGA7004 CATGA7005")]
    [InlineData("CATGA3901 CATGA7004", "Catga:NoWarn:0=CATGA7005")]
    [InlineData("CATGA7004 CATGA7005", "Catga:NoWarn=CATGA3901")]
    [InlineData("CATGA7004", "Catga:NoWarn=catga7005; CATGA3901;")]
    [InlineData("", "Catga:NoWarn=CATGA7005,CATGA3901", "Catga:NoWarn:0=CATGA7004")]
    [InlineData("CATGA3901 CATGA7001 CATGA7004", "Catga:NoWarn=CATGA7005;CATGA9999")]
    public async Task Only_the_listed_warnings_are_suppressed(string expected, params string[] settings)
    {
        await using TestService service = await WithThreeMistakes(settings).StartAsync();

        Assert.Equal(expected, CodesOf(service));
    }

    [Fact]
    public async Task Codes_in_the_options_are_combined_with_those_in_the_configuration()
    {
        await using TestService service = await WithThreeMistakes(["Catga:NoWarn=CATGA3901"], "CATGA7005").StartAsync();

        Assert.Equal("CATGA7004", CodesOf(service));
    }

    [Fact]
    public async Task An_unknown_code_does_not_fail_a_strict_startup()
    {
        await using TestService service = await WithDatabase("Catga:NoWarn=CATGA9999").StartAsync();

        Assert.Contains("CATGA7001: Catga:NoWarn contains codes that this release does not have: CATGA9999.", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_startup_error_has_its_code_and_cannot_be_suppressed()
    {
        await using TestService service = WithDatabase("Catga:Theme=dark", "Catga:NoWarn=CATGA7002");

        Assert.StartsWith("CATGA7002: ", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_in_the_list_is_reported()
    {
        await using TestService service = await WithDatabase("Catga:NoWarn=CATGA7118").StartAsync();

        Assert.Contains("CATGA7001: Catga:NoWarn contains errors, which cannot be suppressed: CATGA7118.", service.Warnings, StringComparison.Ordinal);
    }

    private static string CodesOf(TestService service) => string.Join(' ', service.Warnings
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(": ")[1]).Distinct().Order(StringComparer.Ordinal));

    private static TestService WithThreeMistakes(string[] settings, string inCode = "") =>
        new([WithoutPrefix, UnusedSection, $"Cluster:Secret={new string('s', 40)} ", .. settings])
        {
            Register = services => services.Configure<CatgaOptions>(options => options.NoWarn.Add(inCode)).AddCatgaCluster().AddReplicatedStore().AddJobs(),
        };

    private TestService WithDatabase(params string[] settings) => new(settings)
    {
        Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddShop().WithDatabase<ShopContext>(),
    };
}
