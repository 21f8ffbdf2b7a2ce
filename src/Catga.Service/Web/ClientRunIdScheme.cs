using System.Security.Cryptography;
using System.Text;
using Catga.AspNetCore;
using Catga.Inbox;
using Catga.Jobs;

namespace Catga.Service.Web;

/// <summary>Creates the run IDs of one client under one route, and recognizes the runs of that client.</summary>
/// <remarks>
/// The first half of a run ID is random, or follows from the idempotency key. The second half is a hash of the first
/// half, the path and the user. Replicas of earlier releases must derive the same ID for a retry, so the hash does not
/// cover the name from <see cref="IInboxCaller"/>. Instead, that name is compared with the caller that the run stores.
/// </remarks>
internal sealed class ClientRunIdScheme(HttpContext context, string path)
{
    private const int HalfId = 8;

    private readonly IInboxCaller? _caller = context.RequestServices.GetService<IInboxCaller>();

    /// <summary>Whether the application distinguishes callers that can have the same user ID.</summary>
    internal bool HasCallers => _caller is not null;

    internal Guid CreateId(IdempotencyKey key) =>
        CreateId(key.IsGiven ? SHA256.HashData(key.Id.ToByteArray()) : RandomNumberGenerator.GetBytes(HalfId));

    /// <summary>Creates the ID to use if the usual ID of a key belongs to the run of another caller.</summary>
    internal Guid CreateAlternateId(IdempotencyKey key)
    {
        string? name = Normalize(_caller?.Name);
        return CreateId(
            SHA256.HashData([.. key.Id.ToByteArray(), .. Encoding.UTF8.GetBytes($"{name?.Length} {name}")]));
    }

    /// <summary>Whether an ID was created for this user and this path.</summary>
    internal bool Matches(Guid id) => CreateId(id.ToByteArray()) == id;

    /// <summary>Whether this caller has enqueued a run whose ID matches.</summary>
    internal bool IsCallerOf(JobRun run) => _caller is null || Normalize(run.Caller) == Normalize(_caller.Name);

    private Guid CreateId(byte[] seed)
    {
        string owner = $"{path.Length} {path} {UserIdentity.Describe(context.User)}";
        byte[] hash = SHA256.HashData([.. seed.AsSpan(0, HalfId), .. Encoding.UTF8.GetBytes(owner)]);
        return new([.. seed.AsSpan(0, HalfId), .. hash.AsSpan(0, HalfId)]);
    }

    // The owner of a key is only the user, whom the ID covers. A store replaces the characters that it cannot keep.
    private static string? Normalize(string? caller) => caller is null || IdempotencyKeyOwner.IsOwner(caller)
        ? null
        : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(caller)).Replace('\0', '\uFFFD');
}
