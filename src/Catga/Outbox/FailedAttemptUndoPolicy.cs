using Catga.Startup;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Catga.Outbox;

/// <summary>Applies <c>Catga:UndoesFailedAttempts</c> to both kinds of store.</summary>
internal sealed class FailedAttemptUndoPolicy(
    IOptions<CatgaOptions>? options = null, IConfiguration? configuration = null,
    RuntimeWarnings? runtimeWarnings = null)
{
    private const string Setting = $"Catga:{nameof(CatgaOptions.UndoesFailedAttempts)}";

    private readonly bool? _choice =
        bool.TryParse(configuration?[Setting], out bool choice) ? choice : options?.Value.UndoesFailedAttempts;

    internal bool IsEnabled => _choice != false;

    /// <summary>Reports that a fallback was committed instead of the data that a failed handler had saved.</summary>
    internal void WarnOfUndoneWrites(Type request)
    {
        if (_choice is null)
        {
            runtimeWarnings?.Warn(
                WarningCode.SavedRowsUndone,
                $"The handler of {TypeNames.Of(request)} saved data and then failed, and a behavior returned a "
                + "success. Catga undid the handler's changes. If they must remain, such as a count of failed logins, "
                + $"write them in the behavior, or set {Setting} to false. Either value turns off this warning.");
        }
    }
}
