using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Catga.Cluster.Settings;
using Catga.Raft.Hosting.Format;

namespace Catga.Cluster.DependencyInjection;

/// <summary>
/// Checks the settings of the cluster. Each error reports the setting, its value, and the allowed values.
/// </summary>
internal sealed partial class ClusterConfigurationValidator : IValidateOptions<RaftClusterConfiguration>
{
    private const int MaxNodeIdLength = 100;
    private const int MinBytes = 1024;
    private const int MaxBytes = 1024 * 1024 * 1024;
    private const string Section = RaftClusterConfiguration.SectionName;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    public ValidateOptionsResult Validate(string? name, RaftClusterConfiguration options)
    {
        ValidateOptionsResultBuilder result = new();
        foreach (string mistake in options.Unreadable)
            result.AddError(mistake);

        CheckAddresses(options, result);
        CheckNode(options, result);
        CheckTimes(options, result);
        CheckForwarding(options, result);
        CheckMembership(options, result);
        return result.Build();
    }

    private static void CheckAddresses(RaftClusterConfiguration options, ValidateOptionsResultBuilder result)
    {
        Uri? local = null;
        if (!options.IsAlone && options.LocalNodeEndpoint.Length == 0)
        {
            result.AddError($"{Section}:{nameof(options.LocalNodeEndpoint)} is missing; it must be the http or https "
                + "URL at which the other nodes reach this one, such as http://node0:5000.");
        }
        else if (!options.IsAlone && !options.HasNoServer)
        {
            string? wrong = Endpoints.Check(options.LocalNodeEndpoint, out local);
            Check(result, options.LocalNodeEndpoint, wrong is null, wrong);
        }

        Dictionary<Uri, int> known = [];
        for (int place = 0; place < options.Members.Count; place++)
        {
            string text = options.Members[place];
            string? wrong = Endpoints.Check(text, out Uri? member);
            if (wrong is null && !known.TryAdd(member!, place))
                wrong = $"must be listed once, but it duplicates {Section}:Members:{known[member!]}";
            if (wrong is null && local is not null && LocalHostAliases.HasTwoNames(local, member!))
            {
                wrong = $"must be written like {Section}:{nameof(options.LocalNodeEndpoint)} "
                    + $"({options.LocalNodeEndpoint}), because it is the same node and would count twice";
            }

            Check(result, text, wrong is null, wrong, $"options.Members:{place}");
        }

        for (int place = 0; place < options.AllowedNetworks.Count; place++)
        {
            string text = options.AllowedNetworks[place];
            Check(result, text, IPNetwork.TryParse(text, out _),
                "must be in CIDR notation, like 10.0.0.0/8, or 10.0.0.1/32 for one address",
                $"options.AllowedNetworks:{place}");
        }

        Check(result, options.AllowedPort, options.AllowedPort is null or (> 0 and <= IPEndPoint.MaxPort),
            $"must be 1 to {IPEndPoint.MaxPort}");
    }

    private static void CheckNode(RaftClusterConfiguration options, ValidateOptionsResultBuilder result)
    {
        Check(result, options.NodeId, options.NodeId is null || IsName(options.NodeId),
            $"must have 1 to {MaxNodeIdLength} letters, digits, '.', '-', '_' or ':', because it is also used as a "
            + "folder name");
        string? path = options.WrittenStatePath;

        // The first release used the unexpanded path as the folder name, so data may exist there.
        string move = Directory.Exists(path)
            ? $". Move the existing data from {Path.GetFullPath(path)} to that path"
            : "";
        Check(result, path, path is null || !Variable.IsMatch(path),
            $"must be a literal path, because Catga does not expand ~ or variables{move}",
            $"options.{nameof(options.PersistentStatePath)}");
        if (options.Secret is { Length: > 0 } && string.IsNullOrWhiteSpace(options.Secret))
            result.AddError($"{Section}:{nameof(options.Secret)} is only whitespace; it must be a random string.");
        if (options is { Standby: true, Observer: true })
        {
            result.AddError($"{Section}:{nameof(options.Standby)} and {Section}:{nameof(options.Observer)} are both "
                + "true; a standby node votes and an observer does not, so at most one of them can be true.");
        }

        int bytes = options.Metadata.Sum(pair => Encoding.UTF8.GetByteCount(pair.Key + pair.Value));
        if (bytes > WireLimits.MetadataBytes)
        {
            result.AddError($"{Section}:{nameof(options.Metadata)} has {bytes} bytes; all names and values together "
                + $"must have at most {WireLimits.MetadataBytes}.");
        }

        if (options.Metadata.TryGetValue(ClusterMember.PublicAddressKey, out string? address))
        {
            bool isUrl = Uri.TryCreate(address, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https";
            Check(result, address, isUrl,
                "must be an absolute http or https URL, like https://node1.example.com",
                $"options.Metadata:{ClusterMember.PublicAddressKey}");
        }
    }

    private static void CheckTimes(RaftClusterConfiguration options, ValidateOptionsResultBuilder result)
    {
        TimeSpan election = options.ElectionTimeout;
        bool isElection = election > TimeSpan.Zero && election <= TimeSpan.FromMinutes(1);
        Check(result, options.ElectionTimeout, isElection, "must be more than zero and at most 00:01:00");
        Check(result, options.HeartbeatInterval,
            !isElection || options.HeartbeatInterval.Ticks is > 0 and <= TimeSpan.TicksPerMinute,
            "must be more than zero and at most 00:01:00");
        CheckTime(result, options.HandOverTimeout, Hour, mayBeZero: true);
    }

    private static void CheckForwarding(RaftClusterConfiguration options, ValidateOptionsResultBuilder result)
    {
        ForwardingOptions forwarding = options.Forwarding;
        TimeSpan timeout = forwarding.Timeout;
        CheckTime(result, options.Forwarding.Timeout, Day);
        Check(result, options.Forwarding.AttemptTimeout,
            forwarding.AttemptTimeout > TimeSpan.Zero && forwarding.AttemptTimeout <= timeout,
            $"must be more than zero and at most {Section}:Forwarding:Timeout ({timeout})");
        Check(result, options.Forwarding.MaxRetries, forwarding.MaxRetries is >= 0 and <= 100, "must be 0 to 100");
        CheckTime(result, options.Forwarding.RetryDelay, Hour);
        CheckTime(result, options.Forwarding.ProxyTimeout, Day);
        Check(result, options.Forwarding.MaxWaitingForLeader, forwarding.MaxWaitingForLeader >= 0, "must be 0 or more");
        Check(result, options.Forwarding.MaxConcurrentRequests, forwarding.MaxConcurrentRequests >= 1,
            "must be 1 or more");
        Check(result, options.Forwarding.MaxRequestBytes, forwarding.MaxRequestBytes is >= MinBytes and <= MaxBytes,
            $"must be {MinBytes} to {MaxBytes}");
        Check(result, options.Forwarding.MaxReplyBytes, forwarding.MaxReplyBytes is >= MinBytes and <= MaxBytes,
            $"must be {MinBytes} to {MaxBytes}");
        Check(result, options.Forwarding.ReplyWindow,
            forwarding.ReplyWindow > timeout && forwarding.ReplyWindow <= 2 * Day,
            $"must be more than {Section}:Forwarding:Timeout ({timeout}), and at most {2 * Day}");
        Check(result, options.Forwarding.MaxRecordedReplies, forwarding.MaxRecordedReplies >= 1, "must be 1 or more");
        Check(result, options.Forwarding.MaxRecordedBytes, forwarding.MaxRecordedBytes >= MinBytes,
            $"must be {MinBytes} or more");
    }

    private static void CheckMembership(RaftClusterConfiguration options, ValidateOptionsResultBuilder result)
    {
        MembershipOptions membership = options.Membership;
        if (membership is { ReloadMembers: true, DnsService: not null })
        {
            result.AddError($"{Section}:Membership:{nameof(membership.ReloadMembers)} is true and "
                + $"{Section}:Membership:{nameof(membership.DnsService)} is set; use only one member source.");
        }

        CheckTime(result, options.Membership.CheckInterval, Hour);
        CheckTime(result, options.Membership.RemoveAfter, Year, mayBeZero: true);
        if (membership.DemoteAfter is { } demoteAfter)
            CheckTime(result, demoteAfter, Year, expression: "options.Membership.DemoteAfter");
        Check(result, options.Membership.MinVoters, membership.MinVoters >= 1, "must be 1 or more");
    }

    private static bool IsName(string node) =>
        node.Length is > 0 and <= MaxNodeIdLength
        && node.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_' or ':')
        && node.Any(char.IsAsciiLetterOrDigit);

    // Such as ~/data, $HOME/data, ${HOME}/data and %TEMP%\data.
    [GeneratedRegex(@"^~|\$\{?\w|%\w+%", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Variable { get; }

    private static void CheckTime(
        ValidateOptionsResultBuilder result, TimeSpan value, TimeSpan longest, bool mayBeZero = false,
        [CallerArgumentExpression(nameof(value))] string expression = "")
    {
        bool isRight = value <= longest && (value > TimeSpan.Zero || (mayBeZero && value == TimeSpan.Zero));
        Check(result, value, isRight,
            $"must be {(mayBeZero ? "zero or more" : "more than zero")}, and at most {longest}", expression);
    }

    // The value is an expression such as "options.Forwarding.Timeout", which is the setting Cluster:Forwarding:Timeout.
    private static void Check<T>(
        ValidateOptionsResultBuilder result, T value, bool isRight, string? requirement,
        [CallerArgumentExpression(nameof(value))] string expression = "")
    {
        string setting = Section + expression["options".Length..].Replace('.', ':');
        if (!isRight)
            result.AddError($"{setting} is {(value is string ? $"'{value}'" : value)}; it {requirement}.");
    }
}
