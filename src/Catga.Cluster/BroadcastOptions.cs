namespace Catga.Cluster;

/// <summary>Options for messages that are sent to every node.</summary>
/// <remarks>The limits of <see cref="ForwardingOptions"/> also apply.</remarks>
public sealed class BroadcastOptions
{
    /// <summary>How long another node's handlers can take before the delivery fails.</summary>
    /// <value>Greater than zero. Default: 10 s.</value>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);
}
