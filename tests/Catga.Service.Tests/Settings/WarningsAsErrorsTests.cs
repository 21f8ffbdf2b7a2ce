using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.Store;

namespace Catga.Service.Tests.Settings;

public sealed class WarningsAsErrorsTests
{
    [Theory]
    [InlineData("CATGA7004: Catga:RabbitMq has no effect", "Catga:WarningsAsErrors:0=CATGA7004")]
    [InlineData("CATGA7005: Catga does not read Jobs:MaxConcurrency", "Catga:WarningsAsErrors=CATGA7907, catga7005")]
    [InlineData("CATGA3901: ", "Catga:WarningsAsErrors=CATGA3901")]
    public async Task A_listed_warning_stops_the_startup_with_its_message(string expected, string setting)
    {
        await using TestService service = WithThreeMistakes([setting]);

        string error = await service.FailToStartAsync();

        Assert.StartsWith(expected, error, StringComparison.Ordinal);
        Assert.EndsWith("because Catga:WarningsAsErrors lists the code.", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Codes_in_the_options_are_combined_with_those_in_the_configuration()
    {
        await using TestService service = WithThreeMistakes(["Catga:WarningsAsErrors=CATGA7005"], inCode: "CATGA7004");

        string error = await service.FailToStartAsync();

        Assert.Equal(["CATGA7004", "CATGA7005"], error.Split('\n').Select(line => line.Split(':')[0]).Order(StringComparer.Ordinal), StringComparer.Ordinal);
    }

    [Fact]
    public async Task NoWarn_takes_precedence()
    {
        await using TestService service =
            await WithThreeMistakes(["Catga:WarningsAsErrors=CATGA7004", "Catga:NoWarn=CATGA7004"]).StartAsync();

        Assert.DoesNotContain("CATGA7004", service.Warnings, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CATGA9999", "CATGA7001: Catga:WarningsAsErrors contains codes that this release does not have: CATGA9999.")]
    [InlineData("catga7431", "CATGA7001: Catga:WarningsAsErrors contains codes that remain warnings")]
    public async Task A_code_that_cannot_be_an_error_causes_a_warning(string code, string expected)
    {
        await using TestService service = await WithThreeMistakes([$"Catga:WarningsAsErrors={code}"]).StartAsync();

        Assert.Contains(expected, service.Warnings, StringComparison.Ordinal);
    }

    private static TestService WithThreeMistakes(string[] settings, string inCode = "") =>
        new(["Jobs:MaxConcurrency=3", "Catga:RabbitMq:Queue=shop", $"Cluster:Secret={new string('s', 40)} ", .. settings])
        {
            Register = services => services.Configure<CatgaOptions>(options => options.WarningsAsErrors.Add(inCode)).AddCatgaCluster().AddReplicatedStore().AddJobs(),
        };
}
