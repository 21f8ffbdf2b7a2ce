using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Records which service owns Catga's tables. The first service to register becomes the owner.</summary>
/// <remarks>
/// The records are rows in the fencing token table, so that they need no migration. Instead of a token, each has a
/// digest of its owner's name, and the row <c>service/{name}</c> with the same digest has the name itself.
/// </remarks>
/// <param name="context">A context without a transaction.</param>
/// <param name="service">The name of this service.</param>
internal sealed class TableOwnership(DbContext context, string service)
{
    // Many databases ignore the case of a key, so the digest ignores it too.
    private readonly long _digest = long.MaxValue
        & BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(service.ToUpperInvariant())));

    /// <summary>Registers as the owner of the tables. Returns the name of another owner, or null.</summary>
    internal Task<string?> ClaimTablesAsync(CancellationToken cancellationToken) =>
        ClaimAsync(FenceName.TableOwner, cancellationToken);

    /// <summary>Registers as the owner of a message's replies. Returns the name of another owner, or null.</summary>
    internal Task<string?> ClaimRepliesAsync(string message, CancellationToken cancellationToken) =>
        ClaimAsync($"{FenceName.Receiver}{TextHashId.Of(message):N}", cancellationToken);

    private async Task<string?> ClaimAsync(string claim, CancellationToken cancellationToken)
    {
        if (await FindAsync(claim, cancellationToken).ConfigureAwait(false) is not { } owner)
        {
            await AddAsync(FenceName.ServiceName + service, cancellationToken).ConfigureAwait(false);
            await AddAsync(claim, cancellationToken).ConfigureAwait(false);
            owner = await FindAsync(claim, cancellationToken).ConfigureAwait(false) ?? _digest;
        }

        if (owner == _digest)
            return null;

        string? name = await context.Set<FenceRow>()
            .Where(row => row.Token == owner && row.Resource.StartsWith(FenceName.ServiceName))
            .Select(row => row.Resource)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        return name?[FenceName.ServiceName.Length..] ?? "";
    }

    private async Task AddAsync(string resource, CancellationToken cancellationToken)
    {
        if (await FindAsync(resource, cancellationToken).ConfigureAwait(false) is null)
        {
            await context
                .TryInsertQuietlyAsync(new FenceRow { Resource = resource, Token = _digest }, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private async Task<long?> FindAsync(string resource, CancellationToken cancellationToken) =>
        await context.ReadQuietlyAsync(
            each => each.Set<FenceRow>().Where(row => row.Resource == resource).Select(row => row.Token),
            static row => row.GetInt64(0),
            cancellationToken).ConfigureAwait(false) is [long owner, ..] ? owner : null;
}
