using System.Security.Cryptography;
using System.Text;

namespace Catga.Inbox;

/// <summary>Makes the user who has sent an idempotency key the caller of the commands that have its id.</summary>
/// <remarks>
/// This caller name is propagated like any other, to the leader and through queues. It contains the id, so that the
/// other commands of the request stay without a caller. Stores keep it, so its format must not change.
/// </remarks>
internal abstract class IdempotencyKeyOwner
{
    private const string Prefix = "idempotency-key:";

    private static readonly string Anonymous = Hash("");

    /// <summary>The name of the caller; null if the request has no key, or if the application has no users.</summary>
    internal abstract string? Name { get; }

    internal static bool IsOwner(string? caller) => caller?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    internal static bool Owns(string? caller, Guid id) =>
        IsOwner(caller) && caller!.StartsWith($"{Prefix}{id:N}:", StringComparison.Ordinal);

    internal static bool IsAnonymous(string caller) =>
        IsOwner(caller) && caller.EndsWith(Anonymous, StringComparison.Ordinal);

    protected static string NameOf(Guid id, string user) => $"{Prefix}{id:N}:{Hash(user)}";

    private static string Hash(string user) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(user)), 0, 16);
}
