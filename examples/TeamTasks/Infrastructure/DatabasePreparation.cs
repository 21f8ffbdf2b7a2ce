using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.EntityFrameworkCore;

namespace TeamTasks.Infrastructure;

/// <summary>Prepares the database before the application serves requests.</summary>
internal static class DatabasePreparation
{
    private static readonly TimeSpan KeyLifetime = TimeSpan.FromDays(90);

    /// <summary>Creates or changes the tables, and creates the first key that protects logins.</summary>
    /// <remarks>
    /// With an empty database, only one process may do this. Otherwise, each node would create its own key, and
    /// would not know the keys of the others for a while.
    /// </remarks>
    public static async Task MigrateAsync(this IServiceProvider services)
    {
        await using (AsyncServiceScope scope = services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<TeamContext>().Database.MigrateAsync();

        IKeyManager keys = services.GetRequiredService<IKeyManager>();
        if (keys.GetAllKeys().Count == 0)
        {
            DateTimeOffset now = services.GetRequiredService<TimeProvider>().GetUtcNow();
            keys.CreateNewKey(now, now + KeyLifetime);
        }
    }
}
