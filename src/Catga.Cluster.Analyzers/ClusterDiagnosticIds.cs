namespace Catga.Cluster.Analyzers;

/// <summary>
/// The ids of the cluster's diagnostics. The meaning of an id never changes, and an id is never used again.
/// </summary>
internal static class ClusterDiagnosticIds
{
    internal const string Unserializable = "CATGA101";
    internal const string MisplacedAttribute = "CATGA102";
    internal const string HttpContext = "CATGA103";
    internal const string ForgottenCall = "CATGA104";
    internal const string LostValue = "CATGA105";
    internal const string InvalidOwner = "CATGA106";
    internal const string ForwardInTransaction = "CATGA107";

    /// <summary>
    /// The address of the documentation pages. The page of a diagnostic is this address, the id, and <c>.md</c>.
    /// </summary>
    internal const string Pages = "https://github.com/catga/catga/blob/main/docs/diagnostics/";
}
