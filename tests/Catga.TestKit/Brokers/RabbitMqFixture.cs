using Catga.TestKit.Processes;
using RabbitMQ.Client;

namespace Catga.TestKit.Brokers;

/// <summary>The broker for all tests. Tests that run at the same time use exchanges and queues of their own.</summary>
public sealed class RabbitMqFixture : IAsyncLifetime
{
    /// <summary>The largest message that the broker accepts.</summary>
    public const int MaxMessageBytes = 200_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-mq-").FullName;
    private readonly RabbitMqServer _server;

    public RabbitMqFixture() => _server = new(_folder);

    /// <summary>The address for a user who may do everything. Skips the test if RabbitMQ is not installed.</summary>
    public Uri Address => AddressOf(RabbitMqServer.User);

    public Uri AddressOf(string user)
    {
        Assert.SkipUnless(
            RabbitMqServer.IsInstalled, "RabbitMQ is not installed. eng/install servers installs it on Debian.");
        return _server.AddressOf(user);
    }

    public async ValueTask InitializeAsync()
    {
        if (!RabbitMqServer.IsInstalled)
            return;
        _server.Start($"max_message_size = {MaxMessageBytes}");
        await _server.WaitAsync();
    }

    /// <summary>Stops the server, and starts it again.</summary>
    public async Task RestartAsync()
    {
        await _server.StopAsync();
        _server.Continue();
        await _server.WaitAsync();
    }

    public Task AllowAllAsync(string user) => _server.AllowAllAsync(user);

    public async Task<IConnection> ConnectAsync(string user = RabbitMqServer.User) =>
        await new ConnectionFactory { Uri = AddressOf(user) }
            .CreateConnectionAsync(TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        TemporaryFolder.Delete(_folder);
    }
}
