using Catga.Startup;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Reports a write that replaces a value with members that the written type lacks.</summary>
internal sealed class DroppedMemberCheck
{
    // The names come from stored data, so their number needs a limit.
    private readonly WarningDeduplicator _reportedNames = new(capacity: 1_000);
    private readonly RuntimeWarnings _warnings;
    private readonly UnknownMemberFinder? _finder;
    private readonly bool _isError;

    public DroppedMemberCheck(IStoreSerializer serializer, RuntimeWarnings warnings, IServiceProvider services)
    {
        WarningFilter filter = new(services);
        _warnings = warnings;
        _isError = filter.IsError(WarningCode.StoredMemberDropped);
        if (serializer is JsonStoreSerializer standard && filter.Allows(WarningCode.StoredMemberDropped))
            _finder = new UnknownMemberFinder(standard.Json);
    }

    /// <summary>Checks the committed value of a key, unless the transaction has deleted or replaced it.</summary>
    /// <exception cref="InvalidOperationException">The application has made the warning an error.</exception>
    internal void Run(Type type, byte[] key, OrderedMap entries)
    {
        if (_finder is null || StoreKeys.IsHidden(key, prefix: []) || !_finder.CanInspect(type)
            || !entries.TryGet(key, out StoredRecord stored) || stored.Version == 0)
        {
            return;
        }

        if (_finder.Find(type, stored.Value.Span) is { } member && (_isError || _reportedNames.IsNew(member)))
        {
            _warnings.Warn(
                WarningCode.StoredMemberDropped,
                $"A write to the replicated store drops the stored member '{member.Name}', which {member.Owner.Name} "
                + "does not have. Another release of the application may have written it. To keep it, add the member "
                + "or a [JsonExtensionData] property to the type. To drop it on purpose, call Delete before Put.");
        }
    }
}
