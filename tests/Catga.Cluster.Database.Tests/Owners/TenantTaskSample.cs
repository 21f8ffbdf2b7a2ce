using Microsoft.Extensions.DependencyInjection;
using static Catga.Cluster.Database.Tests.Owners.GuideSamples;
using ShopContext = Catga.Cluster.Database.Tests.Notes.NoteContext;

namespace Catga.Cluster.Database.Tests.Owners;

/// <summary>The sample of docs/guides/tenants.md for a database per tenant.</summary>
internal static class TenantTaskSample
{
    public sealed class Tenant
    {
        public string? Id { get; set; }
    }

    public sealed class TenantCleanup(Tenant tenant, IServiceProvider services) : IKeyedTask
    {
        public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            tenant.Id = key;
            ShopContext database = services.GetRequiredService<ShopContext>();
            using PeriodicTimer timer = new(TimeSpan.FromHours(1));
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                database.RemoveRange(database.Set<CounterRow>().Where(row => row.Value == 0));
                await database.SaveChangesAsync(cancellationToken);
            }
        }
    }
}
