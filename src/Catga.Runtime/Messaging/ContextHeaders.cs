using System.Text;
using Catga.Tenancy;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Messaging;

/// <summary>Decides which headers are propagated, and calls the context hooks of a scope.</summary>
/// <param name="named">The header names that the application has registered.</param>
/// <param name="changing">The names of the headers that can differ between the attempts of a command.</param>
/// <param name="registered">Finds the application's hooks.</param>
/// <param name="tenants">The declaration of the tenant, whose header is always propagated.</param>
internal sealed class ContextHeaders(
    IEnumerable<ContextHeaderName> named,
    IEnumerable<ChangingHeaderName> changing,
    IServiceProviderIsService? registered = null,
    TenantDeclaration? tenants = null)
{
    internal const int MaxCount = 32;
    internal const int MaxBytes = 8 * 1024;
    internal const int MaxNameLength = 128;

    /// <summary>The prefix of the headers in which a run that can still start keeps Catga's own values.</summary>
    /// <remarks>
    /// Preview 9 propagates them like the application's headers, and with a context hook it refuses reserved names. So
    /// this prefix is not reserved, but its headers never count as content.
    /// </remarks>
    internal const string RunPrefix = "catga.run.";

    private static readonly string[] Ids = [MessageHeaders.CorrelationId, MessageHeaders.ConversationId];

    // Brokers and tracing give these names a special meaning.
    private static readonly string[] ReservedPrefixes = ["catga-", "MT-", "x-first-death", "x-last-death"];
    private static readonly string[] ReservedNames =
        ["CC", "BCC", "traceparent", "tracestate", "x-death", "x-delivery-count"];

    private readonly HashSet<string> _changing =
        new(Ids.Concat(changing.Select(each => each.Name)), StringComparer.OrdinalIgnoreCase);

    private readonly string[] _propagated =
        [.. Ids, .. named.Select(each => each.Name), .. tenants is null ? [] : (string[])[tenants.Header]];

    internal TenantDeclaration? Tenants => tenants;

    internal bool HasHooks { get; } = registered?.IsService(typeof(IContextHook)) == true;

    internal IReadOnlyList<string> Names { get; } =
        [.. named.Select(each => each.Name).Distinct(StringComparer.OrdinalIgnoreCase)];

    /// <summary>Says why the application cannot use a name; null if it can.</summary>
    internal static string? CheckName(string name) =>
        name.Length is 0 or > MaxNameLength || name.Any(letter => letter is <= ' ' or > '~')
            ? $"A header name must have 1 to {MaxNameLength} ASCII characters without spaces, but is '{name}'."
            : IsReserved(name) ? $"The header '{name}' is reserved for Catga, for tracing or for the broker." : null;

    /// <summary>Says why the application cannot propagate headers; null if it can.</summary>
    internal static string? Check(IReadOnlyDictionary<string, string> headers) =>
        headers.Keys.Select(CheckName).FirstOrDefault(problem => problem is not null) ?? CheckSize(headers);

    /// <summary>Returns why the headers exceed the propagation limits; null if they do not.</summary>
    internal static string? CheckSize(IReadOnlyDictionary<string, string> headers)
    {
        if (headers.Count > MaxCount)
            return $"At most {MaxCount} headers can be propagated, but there are {headers.Count}.";

        int bytes = headers.Sum(SizeOf);
        return bytes <= MaxBytes
            ? null
            : $"Propagated headers are limited to {MaxBytes} bytes in total, but they have {bytes}. The largest is "
                + $"'{headers.MaxBy(SizeOf).Key}'.";
    }

    /// <summary>Adds what the hooks of a scope write.</summary>
    /// <exception cref="InvalidOperationException">The headers cannot be propagated.</exception>
    internal static IReadOnlyDictionary<string, string> Collect(
        IReadOnlyDictionary<string, string> headers, IServiceProvider scope)
    {
        Dictionary<string, string>? all = null;
        foreach (IContextHook hook in scope.GetServices<IContextHook>())
            hook.Write(all ??= MessageHeaders.Join(headers));

        if (all is null)
            return headers;

        foreach (string name in all.Where(header => header.Value is null).Select(header => header.Key).ToArray())
            all.Remove(name);

        return Check(all) is { } problem
            ? throw new InvalidOperationException($"{problem} Change the IContextHook.")
            : all;
    }

    /// <summary>Calls the hooks of a new scope. The ambient state that they set applies to the caller.</summary>
    /// <returns>The headers to propagate, including those that the hooks write.</returns>
    internal static IReadOnlyDictionary<string, string> Restore(
        IServiceProvider scope, IReadOnlyDictionary<string, string> headers, MessageEnvelope? envelope = null)
    {
        Dictionary<string, string>? all = null;
        foreach (IContextHook hook in scope.GetServices<IContextHook>())
            hook.Restore(all ??= MessageHeaders.Join(envelope?.Headers, headers));

        return all is null ? headers : Collect(headers, scope);
    }

    /// <summary>Selects the headers to propagate from a message to the work that its handlers cause.</summary>
    /// <exception cref="UndeliverableMessageException">They are too large.</exception>
    internal Dictionary<string, string> Choose(MessageEnvelope envelope)
    {
        Dictionary<string, string> chosen = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string name, string value) in envelope.Headers)
        {
            if (Array.Find(_propagated, each => name.Equals(each, StringComparison.OrdinalIgnoreCase)) is { } known)
                chosen[known] = value;
        }

        if (CheckSize(chosen) is { } problem)
            throw new UndeliverableMessageException(envelope, problem);

        chosen.TryAdd(MessageHeaders.ConversationId, envelope.Id.ToString());
        return chosen;
    }

    internal static bool BelongsToRun(string name) => name.StartsWith(RunPrefix, StringComparison.Ordinal);

    /// <summary>Whether a header can differ between the attempts of a command.</summary>
    internal bool MayChange(string name) => _changing.Contains(name);

    /// <summary>Lists the headers that count as content; null if the application has none.</summary>
    /// <remarks>Stores keep a hash of this text, so its format must not change.</remarks>
    internal string? Describe(IReadOnlyDictionary<string, string> headers, string? except = null)
    {
        string text = headers.Count == 0 ? "" : string.Join('\n', headers
            .Where(header => !MayChange(header.Key) && !IsReserved(header.Key) && !BelongsToRun(header.Key)
                && !header.Key.Equals(except, StringComparison.OrdinalIgnoreCase))
            .Select(header => $"{header.Key.ToUpperInvariant()} {header.Value.Length} {header.Value}")
            .Order(StringComparer.Ordinal));
        return text.Length > 0 || HasHooks || Names.Count > 0 ? text : null;
    }

    private static int SizeOf(KeyValuePair<string, string> header) =>
        header.Key.Length + Encoding.UTF8.GetByteCount(header.Value);

    private static bool IsReserved(string name) =>
        !Ids.Contains(name, StringComparer.Ordinal)
        && (ReservedNames.Contains(name, StringComparer.OrdinalIgnoreCase)
            || Array.Exists(ReservedPrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)));
}

/// <summary>A header that the application has registered with <c>AddContextHeaders</c>.</summary>
internal sealed record ContextHeaderName(string Name);

/// <summary>A header that the application has passed to <c>AllowHeadersToChange</c>.</summary>
internal sealed record ChangingHeaderName(string Name);
