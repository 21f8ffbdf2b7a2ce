namespace Catga.Owners.Load.Node;

/// <summary>The paths through which the benchmark controls a node. A POST has a list of keys as its body.</summary>
internal static class NodePaths
{
    public const string Status = "/load/status";
    public const string Memory = "/load/memory";
    public const string Fences = "/load/fences";
    public const string Acquire = "/load/acquire";
    public const string Release = "/load/release";
    public const string Lost = "/load/lost";
    public const string Owners = "/load/owners";
    public const string Calls = "/load/calls";
    public const string Recovery = "/load/recovery";
}
