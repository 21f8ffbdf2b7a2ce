using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Load.Queues;

/// <summary>What the hosts of all libraries have in common.</summary>
internal static class QueueHosts
{
    internal const int Workers = 10;

    internal static HostApplicationBuilder Create(Tally tally)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning)
            .AddFilter(typeof(CommandChecks).FullName, LogLevel.Information);
        builder.Services.AddSingleton(tally).AddSingleton<CommandChecks>();
        return builder;
    }

    internal static async Task CreateReceiptsAsync(string connection)
    {
        await using ReceiptContext context =
            new(new DbContextOptionsBuilder<ReceiptContext>().UseNpgsql(connection).Options);
        await context.Database.EnsureCreatedAsync();
    }

    internal static async ValueTask EndAsync(this IHost host)
    {
        await host.StopAsync();
        host.Dispose();
    }
}
