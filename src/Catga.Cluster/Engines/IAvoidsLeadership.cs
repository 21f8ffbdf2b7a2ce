namespace Catga.Cluster.Engines;

/// <summary>An engine that can keep a drained node from being elected. With others, the node resigns at once.</summary>
internal interface IAvoidsLeadership
{
    /// <summary>Sets whether this node stays out of elections. It does not end a current leadership.</summary>
    void AvoidLeadership(bool avoids);
}
