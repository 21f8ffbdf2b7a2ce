using Catga.Messaging;

namespace Catga.Cluster.Mediator;

/// <summary>Collects headers from the context hooks for a message that can be forwarded.</summary>
internal sealed class MediatorContextCollector(CommandScope commands, IServiceProvider root)
{
    /// <summary>Sets the headers until the caller's async method returns.</summary>
    /// <param name="sender">The sender's scope, or the root provider if Mediator is a singleton.</param>
    internal void Collect(IServiceProvider sender)
    {
        if (!ReferenceEquals(sender, root))
        {
            commands.Headers = ContextHeaders.Collect(commands.Headers, sender);
        }
        else if (commands.Running is null)
        {
            // A new scope has only ambient values, which must not replace the headers of a running command.
            using IServiceScope scope = root.CreateScope();
            commands.Headers = ContextHeaders.Collect(commands.Headers, scope.ServiceProvider);
        }
    }
}
