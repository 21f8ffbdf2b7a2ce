namespace Catga.Background;

/// <summary>Watches a server, so that the loops that need it log one outage together, and resume together.</summary>
/// <remarks>The server's client puts this object into the <see cref="Exception.Data"/> of a failure.</remarks>
internal interface IServerOutages
{
    const string DataKey = "Catga.ServerOutages";

    /// <summary>Checks whether the server is unreachable, which it logs once.</summary>
    /// <returns>A task that completes when the server is back; null if it responds.</returns>
    Task<Task?> FindOutageAsync();
}
