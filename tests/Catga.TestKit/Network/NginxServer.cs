using System.Diagnostics;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.TestKit.Network;

/// <summary>A real nginx, with its files in a folder of its own.</summary>
public sealed class NginxServer : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-nginx-").FullName;
    private readonly Process _process;

    private NginxServer(string servers)
    {
        string configuration = Path.Combine(_folder, "nginx.conf");
        string folders = string.Concat(
            new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }
                .Select(use => $"{use}_temp_path {Path.Combine(_folder, use)};"));
        File.WriteAllText(configuration, $$"""
            pid {{PidFile}};
            error_log {{Path.Combine(_folder, "error.log")}};
            events {}
            http {
              access_log off;
              {{folders}}
              {{servers}}
            }
            """);

        // nginx runs as one foreground process, so this process id is enough to stop it.
        _process = Process.Start(new ProcessStartInfo(
            "nginx", ["-p", _folder, "-c", configuration, "-g", "daemon off; master_process off;"]))!;
    }

    private string PidFile => Path.Combine(_folder, "nginx.pid");

    /// <summary>Starts nginx, and waits until it has its ports. Skips the test if it is not installed.</summary>
    /// <param name="servers">The content of the block <c>http</c>.</param>
    public static async Task<NginxServer> StartAsync(string servers)
    {
        Assert.SkipUnless(ExternalCommand.Exists("nginx"), "nginx: eng/install servers.");
        NginxServer nginx = new(servers);
        await Poll.UntilAsync("nginx listens", () =>
        {
            Assert.False(nginx._process.HasExited, "nginx has ended.");
            return Task.FromResult(File.Exists(nginx.PidFile));
        });
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        TemporaryFolder.Delete(_folder);
    }
}
