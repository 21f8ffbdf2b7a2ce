using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Catga.EntityFrameworkCore.Tables;
using Catga.Messaging;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Keeps the records of a service in the table of fencing tokens, so that they need no migration.</summary>
/// <remarks>
/// The rows are <c>bus/name/{purpose}</c> and <c>bus/{list}/{key}/{application}</c>. In place of a token, each has the
/// digest of its value, and the row <c>bus/text/{digest}/{value}</c> has the value itself.
/// </remarks>
internal sealed class ServiceRecordStore(ApplicationDatabase database, IOptions<EntityFrameworkOptions> options)
    : ISharedServiceMetadataStore
{
    /// <summary>Whether the startup check found that the tables exist and belong to this service.</summary>
    internal bool AreChecked { get; set; }

    public async Task<bool> AreSharedAsync(CancellationToken cancellationToken) =>
        AreChecked || await database.RunAsync(
            async (context, token) => context.WhyUnusable() is null
                && await new TableOwnership(context, DatabaseCheck.NameOf(database, options.Value))
                    .ClaimTablesAsync(token).ConfigureAwait(false) is null,
            cancellationToken).ConfigureAwait(false);

    public async Task<string?> AgreeAsync(string purpose, string? proposal, CancellationToken cancellationToken)
    {
        string resource = Shorten($"{FenceName.Bus}name/{purpose}/");
        if (await ReadAsync(resource, cancellationToken).ConfigureAwait(false) is [var row, ..])
            return await ReadTextAsync(row.Token, cancellationToken).ConfigureAwait(false);
        if (proposal is null)
            return null;

        await AddAsync(resource, proposal, cancellationToken).ConfigureAwait(false);
        return await AgreeAsync(purpose, proposal: null, cancellationToken).ConfigureAwait(false);
    }

    public async Task<SharedServiceMetadataEntry[]> ReplaceAsync(
        string list,
        string application,
        IEnumerable<(string Key, string Value)> entries,
        CancellationToken cancellationToken)
    {
        Dictionary<string, (string Key, string Value)> own = entries.DistinctBy(entry => entry.Key)
            .ToDictionary(entry => PrefixOf(list, entry.Key), StringComparer.Ordinal);
        HashSet<string> missing = [.. own.Keys];
        int length = PrefixOf(list, "").Length;
        foreach (Row row in (await ReadAsync(PrefixOf(list), cancellationToken).ConfigureAwait(false)).Where(IsOwn))
        {
            string prefix = row.Resource[..length];
            if (own.TryGetValue(prefix, out (string Key, string Value) entry) && DigestOf(entry.Value) == row.Token)
                missing.Remove(prefix);
            else
                await RemoveAsync(row, cancellationToken).ConfigureAwait(false);
        }

        foreach (string prefix in missing)
            await AddAsync(prefix + application, own[prefix].Value, cancellationToken).ConfigureAwait(false);

        // Reads after writing, so that of two applications that start together at least one sees the other.
        List<SharedServiceMetadataEntry> others = [];
        foreach (Row row in await ReadAsync(PrefixOf(list), cancellationToken).ConfigureAwait(false))
        {
            if (IsOwn(row) || !own.TryGetValue(row.Resource[..length], out (string Key, string Value) entry))
                continue;
            bool differs = DigestOf(entry.Value) != row.Token;
            string? value =
                differs ? await ReadTextAsync(row.Token, cancellationToken).ConfigureAwait(false) : entry.Value;
            others.Add(new(row.Resource[length..], entry.Key, value ?? "") { Differs = differs });
        }

        return [.. others];

        bool IsOwn(Row row) => row.Resource == Shorten(row.Resource[..length] + application);
    }

    public async Task<SharedServiceMetadataEntry[]> FindAsync(
        string list, string key, CancellationToken cancellationToken)
    {
        string prefix = PrefixOf(list, key);
        List<SharedServiceMetadataEntry> found = [];
        foreach (Row row in await ReadAsync(prefix, cancellationToken).ConfigureAwait(false))
        {
            if (await ReadTextAsync(row.Token, cancellationToken).ConfigureAwait(false) is { } value)
                found.Add(new(row.Resource[prefix.Length..], key, value));
        }

        return [.. found];
    }

    private static long DigestOf(string text) =>
        long.MaxValue & BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string PrefixOf(string list, string key) => $"{PrefixOf(list)}{DigestOf(key):x16}/";

    private static string PrefixOf(string list) => $"{FenceName.Bus}{list}/";

    private static string Shorten(string resource) => resource[..int.Min(resource.Length, FenceRow.MaxResourceLength)];

    private async Task AddAsync(string resource, string value, CancellationToken cancellationToken)
    {
        long digest = DigestOf(value);
        if (await ReadTextAsync(digest, cancellationToken).ConfigureAwait(false) is null)
            await InsertAsync(PrefixOf("text", value) + value).ConfigureAwait(false);
        await InsertAsync(resource).ConfigureAwait(false);

        Task InsertAsync(string key) => database.RunAsync(
            (context, token) =>
                context.TryInsertQuietlyAsync(new FenceRow { Resource = Shorten(key), Token = digest }, token),
            cancellationToken);
    }

    private Task<int> RemoveAsync(Row old, CancellationToken cancellationToken) => database.RunAsync(
        (context, token) => context.Set<FenceRow>()
            .Where(row => row.Resource == old.Resource && row.Token == old.Token).ExecuteDeleteAsync(token),
        cancellationToken);

    private async Task<string?> ReadTextAsync(long digest, CancellationToken cancellationToken)
    {
        string prefix = $"{FenceName.Bus}text/{digest:x16}/";
        return await ReadAsync(prefix, cancellationToken).ConfigureAwait(false) is [var row, ..]
            ? row.Resource[prefix.Length..]
            : null;
    }

    private async Task<IReadOnlyList<Row>> ReadAsync(string prefix, CancellationToken cancellationToken) =>
        await database.RunAsync(
            (context, token) => context.ReadQuietlyAsync(
                each => each.Set<FenceRow>().Where(row => row.Resource.StartsWith(prefix))
                    .Select(row => new Row(row.Resource, row.Token)),
                static row => new Row(row.GetString(0), row.GetInt64(1)),
                token),
            cancellationToken).ConfigureAwait(false);

    private sealed record Row(string Resource, long Token);
}
