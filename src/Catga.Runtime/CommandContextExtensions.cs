using Catga.Cluster;
using Catga.Execution;
using Catga.Messaging;

namespace Catga;

/// <summary>Creates and checks the contexts of commands.</summary>
internal static class CommandContextExtensions
{
    extension(CommandContext)
    {
        /// <summary>Checks the headers of a custom source, and makes their names case-insensitive.</summary>
        /// <exception cref="ArgumentException">The headers cannot be propagated.</exception>
        internal static CommandContext CheckHeaders(CommandContext context) =>
            context is not { Headers: { } headers, Envelope: null } ? context
            : ContextHeaders.Check(headers) is { } problem ? throw new ArgumentException(problem, nameof(context))
            : context with { Headers = MessageHeaders.Join(headers) };

        /// <summary>Creates the context of a request that does not have one yet.</summary>
        internal static CommandContext Of(
            object? request, TimeSpan timeout, CommandCallerResolver caller, TimeProvider clock,
            bool isDirectSend = false)
        {
            Guid? messageId = WrappedMessage.FindIdentified(request)?.MessageId;
            return new()
            {
                CommandId = messageId is { } id && id != Guid.Empty ? id : Guid.CreateVersion7(clock.GetUtcNow()),
                Timeout = timeout,
                Caller = messageId is null ? caller.Name : caller.NameFor(messageId.Value),
                User = caller.User,
                IsDirectSend = isDirectSend,
            };
        }
    }
}
