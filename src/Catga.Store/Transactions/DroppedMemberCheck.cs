using Catga.Startup;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Reports a write that replaces a value with members that the written type lacks.</summary>
internal sealed class DroppedMemberCheck
{
    private readonly RuntimeWarnings _warnings;
    private readonly UnknownMemberFinder? _finder;

    public DroppedMemberCheck(IStoreSerializer serializer, RuntimeWarnings warnings)
    {
        _warnings = warnings;
        if (serializer is JsonStoreSerializer standard && warnings.IsEnabled(WarningCode.StoredMemberDropped))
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

        // The member's name is stored content. If the value was a dictionary, it is a key, such as an email address.
        if (_finder.FindOwner(type, stored.Value.Span) is { } owner)
        {
            _warnings.Warn(
                WarningCode.StoredMemberDropped,
                $"A write to the replicated store drops a stored member that {owner.Name} does not have. Another "
                + "release of the application may have written it. To keep it, add the member or a [JsonExtensionData] "
                + "property to the type. To drop it on purpose, call Delete before Put.");
        }
    }
}
