namespace Catga.Service.Tests.Events.Shop;

/// <summary>Sets a service up with one call.</summary>
internal static class DefaultSetupExtensions
{
    internal static IServiceCollection UseShop(this IServiceCollection services, Action<DbContextOptionsBuilder> database) =>
        services.AddDbContext<ShopContext>(database).WithDatabase<ShopContext>();
}
