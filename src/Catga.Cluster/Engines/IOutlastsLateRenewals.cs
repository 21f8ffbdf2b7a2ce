namespace Catga.Cluster.Engines;

/// <summary>An engine whose leadership does not end when a renewal is late.</summary>
/// <remarks>
/// <see cref="IClusterEngine.Leadership"/> is null meanwhile, which holds back new work, and
/// <see cref="IClusterEngine.ConfirmLeadershipAsync"/> still asks the majority.
/// </remarks>
internal interface IOutlastsLateRenewals
{
    /// <summary>This node's leadership, even if its renewal is late; null if it has none.</summary>
    EngineLeadership? ElectedLeadership { get; }
}

internal static class OngoingLeadershipExtensions
{
    extension(IClusterEngine engine)
    {
        /// <summary>The leadership whose work is still running; null if this node has none.</summary>
        public EngineLeadership? OngoingLeadership =>
            engine is IOutlastsLateRenewals tolerant ? tolerant.ElectedLeadership : engine.Leadership;
    }
}
