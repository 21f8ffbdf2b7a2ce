using Catga.Cluster;
using Catga.Execution;
using Catga.Outbox;
using Catga.Startup;

namespace Catga.Jobs.Operating;

/// <summary>Reports a handler that schedules its own command, which the inbox will treat as a duplicate.</summary>
internal sealed class PostponedCommandCheck(CommandScope commands, RuntimeWarnings runtimeWarnings)
{
    internal void Run(object command, CommandTarget target)
    {
        if (target.IsHandledOnce && command is IIdentified scheduled
            && IsBeingHandled(scheduled))
        {
            runtimeWarnings.Warn(
                WarningCode.PostponedWithOwnId,
                $"The handler of {target.Name} schedules its command again with the same MessageId. That run would "
                + "count as a duplicate, and not reach the handler. Give it a new ID, such as request "
                + "with { MessageId = Guid.CreateVersion7() }.");
        }
    }

    // Outbox sessions exist only inside the inbox. A behavior outside it can postpone a command without a reply.
    private bool IsBeingHandled(IIdentified scheduled)
    {
        var session = (OutboxSession?)commands.Context.OutboxSession;
        for (; session is { IsClosed: false }; session = session.Outer)
        {
            if (session.Request is { } handled && IsDuplicate(handled, scheduled))
                return true;
        }

        return false;
    }

    private static bool IsDuplicate(IIdentified handled, IIdentified scheduled)
    {
        try
        {
            return handled.GetType() == scheduled.GetType() && handled.MessageId == scheduled.MessageId
                && handled.MayBeRepeated && scheduled.MayBeRepeated;
        }
        catch (Exception)
        {
            // The run reports a property that throws.
            return false;
        }
    }
}
