using Catga.EntityFrameworkCore;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Raft.Hosting;
using Catga.Store;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Recorder;

[assembly: HostingStartup(typeof(RecorderStartup))]

namespace Recorder;

/// <summary>Changes the options of a program that makes test data. The program itself is that of the release.</summary>
public sealed class RecorderStartup : IHostingStartup
{
    // Tests of later years repeat the requests, and the replies must still be there.
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_500);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public static void Main() => throw new NotSupportedException("The programs beside this one load it.");

    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices((context, services) =>
    {
        services.Configure<StoreOptions>(options => options.ReplyWindow = Century);
        services.Configure<EntityFrameworkOptions>(options => options.ReplyWindow = Century);
        services.Configure<RaftHostOptions>(context.Configuration.GetSection("Recorder:Raft"));
        if (context.Configuration.GetValue<int?>("Recorder:FailedAttempts") is not { } attempts)
            return;

        // Each message becomes a dead letter after this many attempts. With a high number, it still waits.
        services.AddSingleton<IMessageBus, BrokenMessageBus>();
        services.Configure<OutboxRelayOptions>(options =>
        {
            options.MaxAttempts = attempts;
            options.FirstRetryDelay = RetryDelay;
            options.MaxRetryDelay = RetryDelay;
        });
    });
}

/// <summary>A message bus that accepts no message.</summary>
internal sealed class BrokenMessageBus : IMessageBus
{
    public ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default) =>
        throw new IOException("The message bus does not answer.");
}
