using System.Data.Common;

namespace Catga;

/// <summary>Recognizes the exceptions with which canceled work ends. The caller checks its token.</summary>
internal static class Cancellations
{
    private const string SqlServerErrorNumber = "HelpLink.EvtID";

    internal static bool IsCancellation(Exception failure) =>
        failure is OperationCanceledException || IsCanceledStatement(failure);

    // SqlClient reports a canceled statement as error 0 or 3980. Any other database error must stay visible.
    private static bool IsCanceledStatement(Exception? failure) => failure switch
    {
        null => false,
        DbException error => error.Data[SqlServerErrorNumber] is "0" or "3980",
        AggregateException { InnerExceptions: var causes } =>
            causes.Any(IsCanceledStatement) && causes.All(IsCancellation),
        _ => IsCanceledStatement(failure.InnerException),
    };
}
