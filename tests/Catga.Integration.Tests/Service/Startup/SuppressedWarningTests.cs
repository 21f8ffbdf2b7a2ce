using System.Security.Claims;
using Catga.Integration.Tests.Applications.Users;
using Catga.Jobs;
using Catga.Service;

namespace Catga.Integration.Tests.Service.Startup;

/// <summary>A warning has a code, with which a setting or an option suppresses it. An unknown code is reported.</summary>
public sealed class SuppressedWarningTests : ApplicationTest
{
    [Fact]
    public async Task A_code_suppresses_its_warning_and_an_unknown_code_is_reported()
    {
        await LaunchAsync(CreateBuilder());
        Assert.Equal(1, Logged("Warning", "CATGA7108"));

        await LaunchAsync(CreateBuilder("Catga:NoWarn:0=CATGA7108"));
        await LaunchAsync(CreateBuilder("Catga:NoWarn=CATGA7004;catga7108"));
        WebApplicationBuilder inCode = CreateBuilder();
        inCode.Services.Configure<CatgaOptions>(options => options.NoWarn.Add("CATGA7108"));
        await LaunchAsync(inCode);
        Assert.Equal((1, 0), (Logged("Warning", "CATGA7108"), Logged("Warning", "CATGA7001")));

        await LaunchAsync(CreateBuilder("Catga:NoWarn=CATGA9999"));
        Assert.Equal(1, Logged("Warning", "CATGA7001", "CATGA9999"));

        static Task LaunchAsync(WebApplicationBuilder builder) => StartAsync<Office>(builder.WithDatabase().Build());
    }

    internal sealed record Ping(ClaimsPrincipal User) : ICommand<Guid>;

    [Background]
    internal sealed class PingHandler : Tickets<Ping>;
}
