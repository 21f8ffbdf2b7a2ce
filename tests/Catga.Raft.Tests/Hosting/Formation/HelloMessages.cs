using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Tests.Hosting.Formation;

/// <summary>The hello messages of nodes a, b and c.</summary>
internal static class HelloMessages
{
    public static readonly string[] Names = ["a", "b", "c"];

    public static PeerHello Of(string name, ulong incarnation, params string[] bootstrap) => new()
    {
        Self = new MemberId(name, incarnation),
        Endpoint = EndpointOf(name),
        Bootstrap = [.. (bootstrap is [] ? Names : bootstrap).Select(EndpointOf)],
        Founding = null,
        JoinsExisting = false,
        BornAt = 1_000_000 + (long)incarnation,
        SupportedFeatureLevel = 1,
        CommittedFeatureLevel = 0,
    };

    public static Uri EndpointOf(string name) => new($"http://{name}:5001");
}
