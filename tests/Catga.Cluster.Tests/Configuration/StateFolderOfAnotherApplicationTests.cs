using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Logs;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Configuration;

public sealed class StateFolderOfAnotherApplicationTests : IDisposable
{
    private const string Code = "CATGA7422";

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-owner-").FullName;

    [Fact]
    public async Task Only_an_application_that_opens_the_state_of_another_one_is_warned_or_stopped()
    {
        Assert.Null(await RunAsync("Shop"));

        Assert.Contains("Billing is opening the state that Shop has written", await RunAsync("Billing"));
        Assert.Contains(Code, (await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync("Billing", "WarningsAsErrors"))).Message);
        Assert.Null(await RunAsync("Shop"));
    }

    [Fact]
    public async Task A_suppressed_check_stores_no_name()
    {
        await RunAsync("Shop", "NoWarn");

        Assert.Null(await RunAsync("Billing"));
    }

    public void Dispose() => TemporaryFolder.Delete(_folder);

    private async Task<string?> RunAsync(string application, string? list = null)
    {
        using LogLineRecorder log = new();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { ApplicationName = application });
        builder.Configuration["Cluster:PersistentStatePath"] = _folder;
        if (list is not null)
            builder.Configuration[$"Catga:{list}"] = Code;
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(log);
        builder.Services.AddRouting().AddCatgaCluster();
        await using WebApplication host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);
        await host.StopAsync(TestContext.Current.CancellationToken);
        return log.Lines.SingleOrDefault(line => line.Contains(Code));
    }
}
