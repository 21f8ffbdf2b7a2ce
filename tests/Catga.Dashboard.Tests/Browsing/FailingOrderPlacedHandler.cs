using Catga.Dashboard.Tests.Browsing;
using Catga.Outbox;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using OrderSystem.Orders;

[assembly: HostingStartup(typeof(BookkeeperStartup))]

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>Cannot handle one order before a file exists, so its message becomes a dead letter.</summary>
internal sealed class Bookkeeper : INotificationHandler<OrderPlaced>
{
    /// <summary>The environment variable that holds the folder of the file.</summary>
    public const string Folder = "Bookkeeper";

    public const string Glasses = "glasses";

    public const decimal Unreadable = 13;

    /// <summary>The message of such an order fails, and waits long for its next attempt.</summary>
    public const decimal ForTheBank = 14;

    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken) =>
        notification.Total == ForTheBank ? throw new IOException("The bank does not answer.")
        : notification.Total == Unreadable
        && !File.Exists(Path.Combine(Environment.GetEnvironmentVariable(Folder)!, Glasses))
            ? throw new CatgaException(CatgaError.Permanent("The bookkeeper cannot read this order without glasses."))
            : ValueTask.CompletedTask;
}

/// <summary>Registers the bookkeeper in the nodes, because their environment names this assembly.</summary>
internal sealed class BookkeeperStartup : IHostingStartup
{
    public void Configure(IWebHostBuilder builder)
    {
        if (Environment.GetEnvironmentVariable(Bookkeeper.Folder) is null)
            return;
        builder.ConfigureServices(services => services
            .Configure<OutboxRelayOptions>(options => options.FirstRetryDelay = options.MaxRetryDelay = TimeSpan.FromHours(1))
            .AddNotificationHandler<OrderPlaced, Bookkeeper>());
    }
}
