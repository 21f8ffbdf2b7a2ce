using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Warns when a save writes a change that the caller made before a rolled-back command.</summary>
/// <remarks>Earlier releases discarded such changes, and an application's loop may rely on that.</remarks>
internal sealed class CallerChangeMonitor(LostChangesPolicy policy)
{
    private readonly Dictionary<DbContext, (EntityEntry[] Unsaved, Type Request)> _keptChanges = [];

    internal void Watch(DbContext context, EntityEntry[] restored, Type request)
    {
        _keptChanges[context] = (Array.FindAll(restored, TrackedEntries.IsUnsaved), request);
        context.SavingChanges -= Check;
        context.SavingChanges += Check;
    }

    private void Check(object? sender, SavingChangesEventArgs saving)
    {
        var context = (DbContext)sender!;
        TrackedEntries tracked = new(context);
        if (_keptChanges.Remove(context, out var kept)
            && Array.Find(kept.Unsaved, entry => TrackedEntries.IsUnsaved(tracked.FindNewest(entry))) is { } saved)
        {
            ContextLog.SavesKept(policy.Warnings, kept.Request.Name, saved.Metadata.ClrType.Name);
        }
    }
}
