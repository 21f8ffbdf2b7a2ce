namespace OrderSystem.Hosting;

/// <summary>The values of <c>--engine</c>, which decide what elects the leader and where the orders are.</summary>
internal enum Engine
{
    /// <summary>Embedded Raft elects the leader, and the orders are in the replicated store.</summary>
    Raft,

    /// <summary>DotNext elects the leader, and the orders are in a database.</summary>
    DotNext,

    /// <summary>The database that has the orders also elects the leader.</summary>
    Database,
}
