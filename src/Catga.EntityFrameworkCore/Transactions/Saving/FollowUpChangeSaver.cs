using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Saves what interceptors and their event handlers change after a command's last save.</summary>
/// <remarks>
/// An interceptor can add a row after every save, so the context may never be free of changes. The saves therefore end
/// when one only repeats an earlier one: it publishes no new event, and leaves the same kinds of changes.
/// </remarks>
internal sealed class FollowUpChangeSaver(DbContext context, ScopeContexts scope, ContextSaver saves)
{
    private const int MaxSaves = 10;

    private readonly HashSet<string> _changes = new(StringComparer.Ordinal);
    private readonly List<object> _events = [];

    /// <summary>Returns a description of the changes that remain, or null if all are saved.</summary>
    internal async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        scope.OnPublished = RecordEvent;
        try
        {
            for (int count = 0, knownEvents = 0; ; count++)
            {
                string changes = DescribeChanges();
                if ((!_changes.Add(changes) && _events.Count == knownEvents) || count == MaxSaves)
                    return changes;

                knownEvents = _events.Count;
                if (!await saves.SaveAsync(context, cancellationToken).ConfigureAwait(false)
                    || !ScopeContexts.HasChanges(context))
                {
                    return null;
                }
            }
        }
        finally
        {
            scope.OnPublished = null;
        }
    }

    private string DescribeChanges() => string.Join(", ", new TrackedEntries(context).Unsaved
        .Select(entry => $"{entry.Metadata.ShortName()} ({entry.State})")
        .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));

    private void RecordEvent(object notification)
    {
        lock (_events)
        {
            if (!_events.Contains(notification))
                _events.Add(notification);
        }
    }
}
