using Catga.Engines.Tests.Harness;
using Catga.Engines.Tests.Shops;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Catga.Engines.Tests.Hosts;

public sealed class StartupSummaryLogTests(EngineServersFixture servers)
{
    [Fact]
    public async Task The_summary_names_all_hosts_of_a_PostgreSQL_connection_string()
    {
        NpgsqlConnectionStringBuilder connection = new(await servers.CreateDatabaseAsync("summary")) { Password = "unguessable" };
        connection.Host += $",127.0.0.1:{FreePorts.Choose(1)[0]}";
        LogLineRecorder log = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddProvider(log);
        builder.Services
            .AddDbContext<ShopContext>(options => options.UseNpgsql(connection.ConnectionString))
            .AddCatgaEntityFramework<ShopContext>();
        using IHost host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);

        string summary = Assert.Single(log.Lines, line => line.Contains("Catga runs with these parts"));
        Assert.Contains($"the database summary at {connection.Host},", summary);
        Assert.DoesNotContain("unguessable", summary);
    }
}
