using Catga.Messaging;
using Catga.Startup;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Reports a write that loses members of the new value, or of the value that it replaces.</summary>
internal sealed class DroppedMemberCheck
{
    private readonly RuntimeWarnings _warnings;
    private readonly UnknownMemberFinder? _finder;
    private readonly LostMemberCheck? _lostMembers;

    public DroppedMemberCheck(IStoreSerializer serializer, RuntimeWarnings warnings, LostMemberCheck lostMembers)
    {
        _warnings = warnings;
        _lostMembers = serializer is JsonStoreSerializer ? lostMembers : null;
        if (serializer is JsonStoreSerializer standard && warnings.IsEnabled(WarningCode.StoredMemberDropped))
            _finder = new UnknownMemberFinder(standard.Json);
    }

    /// <summary>Checks a new value, and the committed one unless the transaction has deleted or replaced it.</summary>
    /// <exception cref="InvalidOperationException">The application has made the warning an error.</exception>
    internal void Run(Type type, object? value, byte[] key, OrderedMap entries)
    {
        if (StoreKeys.IsHidden(key, prefix: []))
            return;

        _lostMembers?.CheckValue(value);
        if (_finder?.CanInspect(type) != true || !entries.TryGet(key, out StoredRecord stored) || stored.Version == 0)
            return;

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
