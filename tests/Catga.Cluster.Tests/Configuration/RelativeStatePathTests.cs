using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Logs;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Configuration;

public sealed class RelativeStatePathTests : IDisposable
{
    // A relative path cannot lead to another drive, so the folder is beside the tests instead of the temporary files.
    private readonly string _folder =
        Path.GetRelativePath(".", Path.Combine(AppContext.BaseDirectory, $"state-{Guid.NewGuid():N}"));

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task A_relative_state_path_is_reported_if_the_process_starts_outside_the_content_root(
        bool isRelative, bool startsInContentRoot, bool isReported)
    {
        using LogLineRecorder log = new();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new()
        {
            ContentRootPath = startsInContentRoot ? Directory.GetCurrentDirectory() : Path.Combine(ReadmeCodeBlocks.Repository, "docs"),
        });
        builder.Configuration["Cluster:PersistentStatePath"] = isRelative ? _folder : Path.GetFullPath(_folder);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(log);
        builder.Services.AddRouting().AddCatgaCluster();
        using IHost host = builder.Build();

        await host.StartAsync(TestContext.Current.CancellationToken);
        await host.StopAsync(TestContext.Current.CancellationToken);

        Assert.Equal(isReported, log.Lines.Any(line => line.StartsWith("Warning: CATGA7914", StringComparison.Ordinal)));
    }

    public void Dispose() => TemporaryFolder.Delete(_folder);
}
