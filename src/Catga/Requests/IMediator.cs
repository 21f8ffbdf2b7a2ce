namespace Catga;

/// <summary>Sends requests and publishes notifications inside this process.</summary>
/// <remarks>
/// You can inject it anywhere. Within a scope, it uses the handlers of that scope. In a singleton or a hosted service,
/// it opens a new scope for each message that has a scoped handler, and disposes the scope when the handler is done.
/// </remarks>
public interface IMediator : ISender, IPublisher;
