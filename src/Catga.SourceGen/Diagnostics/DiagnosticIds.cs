namespace Catga.SourceGen.Diagnostics;

/// <summary>The ids of all diagnostics. The meaning of an id never changes, and an id is never used again.</summary>
internal static class DiagnosticIds
{
    internal const string MissingHandler = "CATGA001";
    internal const string DuplicateHandler = "CATGA002";
    internal const string WrongMethod = "CATGA003";
    internal const string UnusedBehavior = "CATGA004";
    internal const string CaptiveDependency = "CATGA005";
    internal const string IgnoredResult = "CATGA006";
    internal const string AmbiguousMessage = "CATGA007";
    internal const string SkippedHandler = "CATGA008";
    internal const string MisplacedBehaviorAttribute = "CATGA009";
    internal const string InvalidBehavior = "CATGA010";
    internal const string MessageName = "CATGA011";
    internal const string ChangedField = "CATGA012";
    internal const string ConvertedResult = "CATGA013";
    internal const string UnboundMember = "CATGA014";
    internal const string DefaultResult = "CATGA015";
    internal const string ForgottenAddCatga = "CATGA016";
    internal const string Schedule = "CATGA017";
    internal const string DoubtfulSchedule = "CATGA018";
    internal const string DynamicResult = "CATGA019";
    internal const string UncheckedResultType = "CATGA020";
    internal const string RazorHandler = "CATGA021";
    internal const string UnregisteredProject = "CATGA022";

    /// <summary>The base address of the documentation. A diagnostic's page adds its id and <c>.md</c>.</summary>
    internal const string Pages = Repository.Url + "docs/diagnostics/";
}
