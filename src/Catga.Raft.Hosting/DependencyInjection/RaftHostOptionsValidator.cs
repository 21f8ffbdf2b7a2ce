using System.Text;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting;

/// <summary>Checks the options at startup. Each message names the setting, its value and what is allowed.</summary>
/// <param name="prefix">The path of the configuration section, including the last colon.</param>
internal sealed class RaftHostOptionsValidator(string prefix) : IValidateOptions<RaftHostOptions>
{
    internal const int MinSecretLength = 16;
    private const int Mebibyte = 1024 * 1024;

    public RaftHostOptionsValidator()
        : this("")
    {
    }

    public ValidateOptionsResult Validate(string? name, RaftHostOptions options)
    {
        List<string> failures =
        [
            .. CheckEndpoints(options), .. CheckRoles(options), .. CheckTimeouts(options), .. CheckLimits(options),
            .. CheckSecrets(options), .. CheckPath(options),
        ];
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }

    private IEnumerable<string> CheckEndpoints(RaftHostOptions options)
    {
        if (options.LocalEndpoint is null)
            yield return Sentence(
                nameof(options.LocalEndpoint), "missing", "the URL of this node, such as http://10.0.0.1:5001");
        else if (!IsEndpoint(options.LocalEndpoint))
            yield return EndpointSentence(nameof(options.LocalEndpoint), options.LocalEndpoint);
        if (options.NodeId is { } node && !IsName(node))
            yield return Sentence(
                nameof(options.NodeId), $"'{node}'", "letters, digits, and . : _ - only, 200 at most");

        for (int i = 0; i < options.Members.Count; i++)
        {
            if (options.Members[i] is not { } member || !IsEndpoint(member))
                yield return EndpointSentence($"{nameof(options.Members)}:{i}", options.Members[i]);
        }

        foreach (IGrouping<string, Uri> same in options.Members
            .Where(member => member is not null && IsEndpoint(member))
            .GroupBy(Formation.EndpointName.Text, StringComparer.OrdinalIgnoreCase).Where(same => same.Count() > 1))
        {
            yield return $"{prefix}{nameof(options.Members)} contains {same.Key} twice; "
                + "each endpoint can be listed once.";
        }
    }

    private IEnumerable<string> CheckRoles(RaftHostOptions options)
    {
        if (options is { IsStandby: true, IsObserver: true })
        {
            yield return $"{prefix}{nameof(options.IsStandby)} and {prefix}{nameof(options.IsObserver)} are both true; "
                + "a standby node votes and an observer does not, so at most one of them can be true.";
        }

        if (options is { IsStandby: true, JoinsExisting: false, LocalEndpoint: { } local }
            && options.Members.All(member => member == local))
        {
            yield return $"{prefix}{nameof(options.IsStandby)} is true, but {prefix}{nameof(options.Members)} has no "
                + "other node; a standby node needs another member that can lead.";
        }

        int bytes = options.Metadata.Sum(pair => Encoding.UTF8.GetByteCount(pair.Key + pair.Value));
        if (bytes > WireLimits.MetadataBytes)
        {
            yield return $"{prefix}{nameof(options.Metadata)} has {bytes} bytes; all names and values together must "
                + $"have at most {WireLimits.MetadataBytes}.";
        }
    }

    private IEnumerable<string> CheckTimeouts(RaftHostOptions options)
    {
        if (options.HeartbeatInterval <= TimeSpan.Zero)
            yield return Sentence(nameof(options.HeartbeatInterval), options.HeartbeatInterval, "more than zero");
        if (options.HeartbeatInterval > options.ElectionTimeout / 3)
        {
            yield return Sentence(
                nameof(options.HeartbeatInterval),
                options.HeartbeatInterval,
                $"at most a third of {prefix}{nameof(options.ElectionTimeout)}, which is {options.ElectionTimeout}");
        }
    }

    private IEnumerable<string> CheckLimits(RaftHostOptions options)
    {
        if (options.SnapshotEveryEntries < 1)
            yield return Sentence(nameof(options.SnapshotEveryEntries), options.SnapshotEveryEntries, "at least 1");
        if (options.SnapshotEveryBytes < Mebibyte)
            yield return Sentence(nameof(options.SnapshotEveryBytes), options.SnapshotEveryBytes, "at least 1 MiB");
        if (options.SegmentBytes < 64 * 1024)
            yield return Sentence(nameof(options.SegmentBytes), options.SegmentBytes, "at least 64 KiB");
        if (options.MaxCommandBytes is < 1 or > 512 * Mebibyte)
            yield return Sentence(nameof(options.MaxCommandBytes), options.MaxCommandBytes, "from 1 byte to 512 MiB");
        if (options.MaxPendingProposals < 1)
            yield return Sentence(nameof(options.MaxPendingProposals), options.MaxPendingProposals, "at least 1");
    }

    private IEnumerable<string> CheckSecrets(RaftHostOptions options)
    {
        // The value is not part of the message, because the message is logged.
        string key = prefix + nameof(options.Secret);
        if (options.Secret is { Length: < MinSecretLength } secret)
            yield return $"{key} has {secret.Length} characters; it must have at least {MinSecretLength}.";
        if (options.SecondarySecret is { Length: > 0 and < MinSecretLength })
            yield return $"{prefix}{nameof(options.SecondarySecret)} must have at least {MinSecretLength} characters.";
        if (options is { Secret: null, LocalEndpoint: { } local } && !DefaultSecret.IsReplacedByTls(local, options.Tls))
        {
            yield return $"{key} is missing; it must be set, with at least {MinSecretLength} characters and the same "
                + $"on all nodes, because other machines can reach {Formation.EndpointName.Text(local)}.";
        }
    }

    private IEnumerable<string> CheckPath(RaftHostOptions options)
    {
        if (options.PersistentStatePath is not { } path)
            yield break;

        string? problem = null;
        try
        {
            Directory.CreateDirectory(path);
            string probe = System.IO.Path.Combine(path, $".writable-{Guid.NewGuid():N}");
            using (new FileStream(
                probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose))
            {
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException
            or NotSupportedException)
        {
            problem = exception.Message.TrimEnd('.');
            if (Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true")
                problem += ". In a .NET container image, use /home/app/data, and mount a volume at /home/app";
        }

        if (problem is not null)
            yield return Sentence(nameof(options.PersistentStatePath), path, $"a writable folder: {problem}");
    }

    private static bool IsEndpoint(Uri endpoint) =>
        endpoint is { IsAbsoluteUri: true, Scheme: "http" or "https", Host.Length: > 0 }
        && endpoint is { AbsolutePath: "/", Query: "", Fragment: "", UserInfo: "" };

    private static bool IsName(string node) =>
        node.Length is > 0 and <= 200
        && node is not ("." or "..")
        && node.All(character =>
            char.IsAsciiLetterOrDigit(character) || character is '.' or ':' or '_' or '-' or '[' or ']');

    private string EndpointSentence(string key, Uri? value) =>
        Sentence(key, $"'{value}'", "an absolute http or https URL without a path, such as http://10.0.0.1:5001");

    private string Sentence(string key, object value, string allowed) =>
        $"{prefix}{key} is {value}; it must be {allowed}.";
}
