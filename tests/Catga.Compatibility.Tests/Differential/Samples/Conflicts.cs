using Microsoft.EntityFrameworkCore.ChangeTracking;

/// <summary>Resolves concurrency conflicts in the ways that the EF Core documentation describes.</summary>
static class Conflicts
{
    public const int MaxAttempts = 3;

    // An exception from another node has no entries.
    public static bool CanResolve(DbUpdateConcurrencyException conflict, Resolution resolution, int attempt) =>
        resolution != Resolution.None && attempt < MaxAttempts && conflict.Entries.Count > 0;

    /// <summary>Returns true if the conflict is resolved, or false if the command must run again.</summary>
    public static async Task<bool> ResolveAsync(
        Journal journal,
        Resolution resolution,
        DbUpdateConcurrencyException conflict,
        CancellationToken cancellationToken)
    {
        for (int saves = 1; ; saves++)
        {
            Action? noteRefused = null;
            foreach (EntityEntry entry in resolution == Resolution.Retry ? [] : conflict.Entries)
            {
                if (resolution == Resolution.ClientWins)
                    noteRefused += journal.Expected.NoteClientWins(entry.Entity, conflict);
                else
                    journal.Expected.NoteDiscarded(entry.Entity);
                await ApplyAsync(resolution, entry, cancellationToken);
            }

            if (resolution is Resolution.Retry or Resolution.ReloadAndRetry or Resolution.DetachAndRetry)
                return false;

            try
            {
                await conflict.Entries[0].Context.SaveChangesAsync(cancellationToken);
                return true;
            }
            catch (DbUpdateConcurrencyException next) when (saves < MaxAttempts)
            {
                conflict = next;
            }
            catch (InvalidOperationException)
            {
                noteRefused?.Invoke();
                throw;
            }
        }
    }

    private static async Task ApplyAsync(Resolution resolution, EntityEntry entry, CancellationToken cancellationToken)
    {
        if (resolution is Resolution.ReloadAndRetry or Resolution.DatabaseWins)
            await entry.ReloadAsync(cancellationToken);
        else if (resolution is Resolution.DetachAndRetry or Resolution.Detach)
            entry.State = EntityState.Detached;
        else if (await entry.GetDatabaseValuesAsync(cancellationToken) is { } stored)
            entry.OriginalValues.SetValues(stored);
    }
}
