using Catga.TestKit.Brokers;
using Catga.TestKit.Databases;

namespace Catga.Compatibility.Tests.Programs;

/// <summary>The servers that all programs share. Each one starts when the first program asks for it.</summary>
public sealed class SharedServersFixture : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _started = [];
    private readonly List<string> _folders = [];

    internal Task<string> Postgres => field ??= StartPostgresAsync();

    internal Task<string> MariaDb => field ??= StartMariaDbAsync();

    internal Task<Uri> Broker => field ??= StartBrokerAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable server in _started)
            await server.DisposeAsync();
        _folders.ForEach(folder => Directory.Delete(folder, recursive: true));
    }

    internal string CreateFolder()
    {
        _folders.Add(Directory.CreateTempSubdirectory("catga-programs-").FullName);
        return _folders[^1];
    }

    private async Task<string> StartPostgresAsync()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "PostgreSQL is not installed.");
        PostgresServer server = new(CreateFolder());
        _started.Add(server);
        await server.StartAsync();
        return server.Connection;
    }

    private async Task<string> StartMariaDbAsync()
    {
        DatabaseServersFixture.RequireEntityFramework10();
        Assert.SkipUnless(MariaDbServer.IsInstalled, "MariaDB is not installed.");
        MariaDbServer server = new(CreateFolder());
        _started.Add(server);
        await server.StartAsync();
        return server.Connection;
    }

    private async Task<Uri> StartBrokerAsync()
    {
        Assert.SkipUnless(RabbitMqServer.IsInstalled, "RabbitMQ is not installed.");
        RabbitMqServer server = new(CreateFolder());
        _started.Add(server);
        server.Start();
        await server.WaitAsync();
        return server.AddressOf(RabbitMqServer.User);
    }
}
