using Catga.Engines.Tests.Shops;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.Hosts;

public sealed class StartupSummaryLogTests
{
    [Fact]
    public async Task The_summary_names_all_hosts_of_a_PostgreSQL_connection_string()
    {
        string hosts = string.Join(',', FreePorts.Choose(2).Select(port => $"127.0.0.1:{port}"));
        LogLineRecorder log = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddProvider(log);
        builder.Services
            .AddDbContext<ShopContext>(options => options.UseNpgsql($"Host={hosts};Database=shop;Password=unguessable"))
            .AddCatgaEntityFramework<ShopContext>();
        using IHost host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);

        string summary = Assert.Single(log.Lines, line => line.Contains("Catga runs with these parts"));
        Assert.Contains($"the database shop at {hosts},", summary);
        Assert.DoesNotContain("unguessable", summary);
    }
}
