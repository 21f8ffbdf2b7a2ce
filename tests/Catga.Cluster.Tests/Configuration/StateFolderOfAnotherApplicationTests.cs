using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Configuration;

public sealed class StateFolderOfAnotherApplicationTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-owner-").FullName;

    [Fact]
    public async Task An_application_does_not_open_the_state_of_another_one()
    {
        await RunAsync("Shop");

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync("Billing"));

        Assert.StartsWith("CATGA7422: Billing is opening the state that Shop has written", refusal.Message);
        await RunAsync("Shop");
    }

    [Fact]
    public async Task A_renamed_application_opens_its_state_after_the_file_is_deleted()
    {
        await RunAsync("Shop");
        File.Delete(Path.Combine(_folder, "localhost", "application"));

        await RunAsync("Store");

        await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync("Shop"));
    }

    public void Dispose() => TemporaryFolder.Delete(_folder);

    private async Task RunAsync(string application)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { ApplicationName = application });
        builder.Configuration["Cluster:PersistentStatePath"] = _folder;
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddCatgaCluster();
        await using WebApplication host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);
        await host.StopAsync(TestContext.Current.CancellationToken);
    }
}
