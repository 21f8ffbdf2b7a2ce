using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Load.Loads;

/// <summary>The queue between the two services.</summary>
internal sealed class OrderQueue : IAsyncDisposable
{
    private readonly IConnection _connection;
    private readonly string _name;

    private OrderQueue(IConnection connection, string name) => (_connection, _name) = (connection, name);

    public static async Task<OrderQueue> OpenAsync(Uri broker, string name) =>
        new(await new ConnectionFactory { Uri = broker }.CreateConnectionAsync(), name);

    /// <summary>Waits until a service receives messages from the queue.</summary>
    public async Task WaitForReceiverAsync()
    {
        while (await FindAsync() is not { ConsumerCount: > 0 })
            await Task.Delay(50);
    }

    /// <summary>Counts the messages that the broker has accepted and nobody has received.</summary>
    public async Task<long> CountAsync() => (await FindAsync())!.MessageCount;

    private async Task<QueueDeclareOk?> FindAsync()
    {
        await using IChannel channel = await _connection.CreateChannelAsync();
        try
        {
            return await channel.QueueDeclarePassiveAsync(_name);
        }
        catch (OperationInterruptedException)
        {
            return null; // Nobody has declared it yet.
        }
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();
}
