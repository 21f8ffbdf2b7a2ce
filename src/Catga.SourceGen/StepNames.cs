namespace Catga.SourceGen;

/// <summary>The names of the generator's steps. Tests use them to check which steps ran again after an edit.</summary>
internal static class StepNames
{
    internal const string Project = nameof(Project);
    internal const string HandlerClasses = nameof(HandlerClasses);
    internal const string Handlers = nameof(Handlers);
    internal const string DuplicateHandlers = nameof(DuplicateHandlers);
    internal const string Chains = nameof(Chains);
    internal const string Notifications = nameof(Notifications);
    internal const string RepeatedFileNames = nameof(RepeatedFileNames);
    internal const string Module = nameof(Module);
    internal const string PreservedTypes = nameof(PreservedTypes);
    internal const string Interception = nameof(Interception);
    internal const string Calls = nameof(Calls);
    internal const string DeclaredNotifications = nameof(DeclaredNotifications);
    internal const string EnqueuedMessages = nameof(EnqueuedMessages);
}
