using Microsoft.Extensions.DependencyInjection;
using ShopLibrary;

namespace Catga.Tests;

/// <summary>Creates containers like those of an application, with all validations turned on.</summary>
internal static class TestServiceProviders
{
    private static readonly ServiceProviderOptions AllChecks = new() { ValidateScopes = true, ValidateOnBuild = true };

    /// <summary>
    /// Registers all handlers of this assembly and of the test libraries, and then the services that a test adds.
    /// </summary>
    internal static ServiceProvider Build(Action<IServiceCollection>? afterCatga = null)
    {
        IServiceCollection services = new ServiceCollection().AddCallLog().AddCatga();
        afterCatga?.Invoke(services);
        return services.BuildChecked();
    }

    internal static IServiceCollection AddCallLog(this IServiceCollection services) =>
        services
            .AddSingleton<CallLog>()
            .AddSingleton<IShopJournal>(provider => provider.GetRequiredService<CallLog>());

    internal static ServiceProvider BuildChecked(this IServiceCollection services) =>
        services.BuildServiceProvider(AllChecks);

    internal static IMediator Mediator(this IServiceProvider services) => services.GetRequiredService<IMediator>();

    internal static string[] CallLog(this IServiceProvider services) => services.GetRequiredService<CallLog>().Lines;
}
