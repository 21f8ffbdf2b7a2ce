namespace Catga.Cluster.Analyzers;

/// <summary>The ids of the cluster's diagnostics. An id never changes its meaning and is never reused.</summary>
internal static class ClusterDiagnosticIds
{
    internal const string Unserializable = "CATGA101";
    internal const string MisplacedAttribute = "CATGA102";
    internal const string HttpContext = "CATGA103";
    internal const string ForgottenCall = "CATGA104";
    internal const string LostValue = "CATGA105";
    internal const string InvalidOwner = "CATGA106";
    internal const string ForwardInTransaction = "CATGA107";

    /// <summary>The base address of the documentation. A diagnostic's page adds its id and <c>.md</c>.</summary>
    internal const string Pages = Repository.Url + "docs/diagnostics/";
}
