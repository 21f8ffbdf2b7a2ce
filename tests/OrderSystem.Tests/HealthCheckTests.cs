using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrderSystem.Tests.Shop;

namespace OrderSystem.Tests;

public sealed class HealthCheckTests
{
    [Fact]
    public async Task A_running_shop_is_healthy()
    {
        await using OrderTestApplication shop = new();

        HttpResponseMessage response = await shop.Http.GetAsync("/health");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal("""{"status":"Healthy"}""", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_failed_health_check_returns_503_for_load_balancers()
    {
        await using OrderTestApplication shop = new(services =>
            services.AddHealthChecks().AddCheck("cash register", () => HealthCheckResult.Unhealthy()));

        HttpResponseMessage response = await shop.Http.GetAsync("/health");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal("""{"status":"Unhealthy"}""", await response.Content.ReadAsStringAsync());
    }
}
