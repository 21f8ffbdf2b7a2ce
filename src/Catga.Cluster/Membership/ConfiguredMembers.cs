using System.Net;

namespace Catga.Cluster.Membership;

/// <summary>Reads the setting <c>Cluster:Members</c> as it is now, also after its file has changed.</summary>
internal sealed class ConfiguredMembers(IConfiguration configuration) : IMemberSource
{
    private const string Key = $"{RaftClusterConfiguration.SectionName}:{nameof(RaftClusterConfiguration.Members)}";

    public ValueTask<IReadOnlyList<string>> GetMembersAsync(CancellationToken cancellationToken) =>
        new([.. configuration.GetSection(Key).GetChildren().Select(member => member.Value ?? "")]);
}

/// <summary>Reads the SRV records of a DNS name, each of which has the host and the port of a node.</summary>
internal sealed class DnsMembers(DnsResolver dns, string service, string scheme) : IMemberSource
{
    public async ValueTask<IReadOnlyList<string>> GetMembersAsync(CancellationToken cancellationToken)
    {
        DnsResult<SrvRecord> result = await dns.ResolveSrvAsync(service, cancellationToken).ConfigureAwait(false);
        if (result.ResponseCode != DnsResponseCode.NoError)
            throw new InvalidOperationException($"The DNS query for {service} failed: {result.ResponseCode}.");
        return [.. result.Records.Select(AddressOf)];
    }

    private string AddressOf(SrvRecord record) => $"{scheme}://{record.Target.TrimEnd('.')}:{record.Port}";
}
