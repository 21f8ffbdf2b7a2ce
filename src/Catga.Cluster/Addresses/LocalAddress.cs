namespace Catga.Cluster.Addresses;

/// <summary>Detects this node's address if it is not configured, or reports why detection failed.</summary>
internal sealed class LocalAddress(IConfiguration settings)
    : IPostConfigureOptions<RaftClusterConfiguration>, IValidateOptions<RaftClusterConfiguration>
{
    public void PostConfigure(string? name, RaftClusterConfiguration options)
    {
        if (options.LocalNodeEndpoint.Length == 0)
            options.LocalNodeEndpoint = NodeAddressDetector.Find(settings, NodeAddressDetector.FindOwn()).Address ?? "";
    }

    public ValidateOptionsResult Validate(string? name, RaftClusterConfiguration options) =>
        options.LocalNodeEndpoint.Length > 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(
            $"{RaftClusterConfiguration.SectionName}:{nameof(options.LocalNodeEndpoint)} is missing, and "
            + $"{NodeAddressDetector.Find(settings, NodeAddressDetector.FindOwn()).Problem}. Set it to the address "
            + "at which the other nodes reach this one, such as http://10.0.0.7:8080.");
}
