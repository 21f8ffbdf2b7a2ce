namespace Catga.SourceGen.Reading;

/// <summary>The names of the library types that the generator uses.</summary>
internal static class KnownTypeNames
{
    internal const string Library = "Catga";
    internal const string Request = "Catga.IRequest`1";
    internal const string RequestHandler = "Catga.IRequestHandler`2";
    internal const string StreamRequestHandler = "Catga.IStreamRequestHandler`2";
    internal const string NotificationHandler = "Catga.INotificationHandler`1";
    internal const string Notification = "Catga.INotification";
    internal const string PipelineBehavior = "Catga.IPipelineBehavior`2";
    internal const string StreamPipelineBehavior = "Catga.IStreamPipelineBehavior`2";
    internal const string PipelineBehaviorAttribute = "Catga.PipelineBehaviorAttribute";
    internal const string LifetimeAttribute = "Catga.LifetimeAttribute";
    internal const string HandlerOrderAttribute = "Catga.HandlerOrderAttribute";
    internal const string RunFailed = "Catga.RunFailed`1";
    internal const string RunStopped = "Catga.RunStopped`1";
    internal const string MessageNameAttribute = "Catga.MessageNameAttribute";
    internal const string NotRegisteredAttribute = "Catga.NotRegisteredAttribute";
    internal const string Outbox = "Catga.Outbox.IOutbox";
    internal const string OutboxBuffer = "Catga.Outbox.OutboxBuffer";
    internal const string ModuleAttribute = "Catga.Dispatch.CatgaModuleAttribute";
    internal const string Sender = "Catga.ISender";
    internal const string Publisher = "Catga.IPublisher";
    internal const string SetsRequiredMembersAttribute = "System.Diagnostics.CodeAnalysis.SetsRequiredMembersAttribute";
}
