using Catga;
using Catga.Cluster;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace RedisShop;

public static class ShopService
{
    /// <summary>Creates a service that sends and receives orders.</summary>
    public static IHost Create(string redis, IPrinter printer)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(printer);
        builder.Services.AddCatga();
        builder.Services.AddInMemoryOutbox();
        builder.Services.AddMessageReceiver();
        builder.Services.AddSingleton<IConnectionMultiplexer>(_ => ConnectionMultiplexer.Connect(redis));
        builder.Services.AddSingleton<IMessageBus, RedisBus>();
        builder.Services.AddHostedService<RedisReceiver>();
        return builder.Build();
    }
}
