using Catga.Messaging;
using Catga.Startup;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Reports a write that loses members of the new value, or of the value that it replaces.</summary>
internal sealed class DroppedMemberCheck
{
    private const int RememberedWrites = 1_024;

    // What a type has written contains no member that it lacks. Hashing a value costs far less than parsing it.
    private readonly Write?[] _writes = new Write?[RememberedWrites];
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
    internal void Run(Type type, object? value, byte[] key, byte[] json, OrderedMap entries)
    {
        if (StoreKeys.IsHidden(key, prefix: []))
            return;

        _lostMembers?.CheckValue(value);
        if (_finder?.CanInspect(type) != true)
            return;

        Write? previous = Interlocked.Exchange(ref _writes[(uint)Hash(key) % RememberedWrites], Describe(type, json));
        if (!entries.TryGet(key, out StoredRecord stored) || stored.Version == 0
            || previous == Describe(type, stored.Value.Span))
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

    private static Write Describe(Type type, ReadOnlySpan<byte> json) => new(type, json.Length, Hash(json));

    private static int Hash(ReadOnlySpan<byte> bytes)
    {
        HashCode hash = default;
        hash.AddBytes(bytes);
        return hash.ToHashCode();
    }

    private sealed record Write(Type Type, int Length, int ContentHash);
}
