using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Tests.Configuration;

public sealed class RelativeStatePathTests : IDisposable
{
    // A relative path cannot lead to another drive, so the folder is beside the tests instead of the temporary files.
    private readonly string _folder =
        Path.GetRelativePath(".", Path.Combine(AppContext.BaseDirectory, $"state-{Guid.NewGuid():N}"));

    private readonly string _root = Directory.CreateTempSubdirectory("catga-root-").FullName;

    [Fact]
    public async Task A_relative_state_path_starts_at_the_content_root()
    {
        string path = $"state-{Guid.NewGuid():N}";

        await RunAsync(path);

        Assert.True(File.Exists(Path.Combine(_root, path, "localhost", "identity")));
        Assert.False(Directory.Exists(path));
    }

    [Fact]
    public async Task Data_below_the_working_directory_stays_in_use()
    {
        await RunAsync(Path.GetFullPath(_folder));

        Assert.Equal(Path.GetFullPath(_folder), await RunAsync(_folder));
    }

    public void Dispose()
    {
        if (Directory.Exists(_folder))
            TemporaryFolder.Delete(_folder);
        TemporaryFolder.Delete(_root);
    }

    private async Task<string?> RunAsync(string path)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = _root });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddCatgaCluster(node => node.PersistentStatePath = path);
        using IHost host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);
        await host.StopAsync(TestContext.Current.CancellationToken);
        return host.Services.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value.PersistentStatePath;
    }
}
