// A warning has a code, with which a setting or an option suppresses it. An unknown code is reported.
// Uses: Logins
using FluentValidation;

await LaunchAsync(CreateBuilder());
Assert.Equal(1, Logged("Warning", "CATGA7106"));

await LaunchAsync(CreateBuilder("Catga:NoWarn:0=CATGA7106"));
await LaunchAsync(CreateBuilder("Catga:NoWarn=CATGA7004;catga7106"));
WebApplicationBuilder inCode = CreateBuilder();
inCode.Services.Configure<CatgaOptions>(options => options.NoWarn.Add("CATGA7106"));
await LaunchAsync(inCode);
Assert.Equal((1, 0), (Logged("Warning", "CATGA7106"), Logged("Warning", "CATGA7001")));

await LaunchAsync(CreateBuilder("Catga:NoWarn=CATGA9999"));
Assert.Equal(1, Logged("Warning", "CATGA7001", "CATGA9999"));

static Task LaunchAsync(WebApplicationBuilder builder)
{
    builder.WithDatabase().Services.AddScoped<IValidator<Ping>, InlineValidator<Ping>>();
    return StartAsync<Office>(builder.Build());
}

record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
