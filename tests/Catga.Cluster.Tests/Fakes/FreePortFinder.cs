namespace Catga.Cluster.Tests.Fakes;

/// <summary>
/// Finds unused endpoints that other tests' connections cannot take before their node starts listening, or while it is
/// stopped.
/// </summary>
internal static class FreePortFinder
{
    internal static string[] Endpoints(int count) =>
        [.. TestKit.Network.FreePorts.Choose(count).Select(port => $"http://127.0.0.1:{port}")];
}
