using System.Diagnostics;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace OrderSystem.Tests.Proxies;

/// <summary>A real nginx in front of nodes. It listens on one port for each way of passing requests on.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    private const string WebSockets = """
        proxy_http_version 1.1;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection "upgrade";
        """;

    private const string ForwardedHeaders = $"""
        {WebSockets}
        proxy_set_header Host $host;
        proxy_set_header X-Real-IP $remote_addr;
        proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
        proxy_set_header X-Forwarded-Proto $scheme;
        """;

    // The first one is nothing but proxy_pass: such a proxy leaves no trace on a request.
    private static readonly string[] WaysToPass = ["", WebSockets, ForwardedHeaders];

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-nginx-").FullName;
    private readonly Process _process;

    private Nginx(IEnumerable<int> nodes)
    {
        IReadOnlyList<int> ports = FreePorts.Choose(WaysToPass.Length);
        Addresses = [.. ports.Select(port => new Uri($"http://127.0.0.1:{port}"))];
        string configuration = Path.Combine(_folder, "nginx.conf");
        File.WriteAllText(configuration, Configure(nodes, ports));

        // One process in the foreground: its id is the id to end.
        _process = Process.Start(new ProcessStartInfo(
            "nginx", ["-p", _folder, "-c", configuration, "-g", "daemon off; master_process off;"]))!;
    }

    /// <summary>Where clients reach the nodes: plainly, with WebSockets, and with forwarded headers too.</summary>
    public IReadOnlyList<Uri> Addresses { get; }

    /// <summary>Starts nginx in front of the nodes that listen on these ports of 127.0.0.1.</summary>
    public static async Task<Nginx> StartAsync(params IEnumerable<int> nodes)
    {
        Assert.SkipUnless(Command.Exists("nginx"), "nginx: eng/install-test-servers.");
        Nginx nginx = new(nodes);
        using HttpClient http = new();
        await Poll.UntilAsync("nginx passes requests on", async () =>
        {
            Assert.False(nginx._process.HasExited, "nginx has ended.");
            try
            {
                using HttpResponseMessage response = await http.GetAsync(new Uri(nginx.Addresses[^1], "/health"));
                return response.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string Configure(IEnumerable<int> nodes, IReadOnlyList<int> ports)
    {
        string upstream = string.Concat(nodes.Select(port => $"server 127.0.0.1:{port};"));
        string servers = string.Join('\n', ports.Zip(WaysToPass, (port, settings) => $$"""
            server {
              listen 127.0.0.1:{{port}};
              location / {
                proxy_pass http://nodes;
                {{settings}}
              }
            }
            """));
        string folders = string.Concat(
            new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }
                .Select(use => $"{use}_temp_path {Path.Combine(_folder, use)};"));
        return $$"""
            pid {{Path.Combine(_folder, "nginx.pid")}};
            error_log {{Path.Combine(_folder, "error.log")}};
            events {}
            http {
              access_log off;
              {{folders}}
              upstream nodes { {{upstream}} }
              {{servers}}
            }
            """;
    }
}
