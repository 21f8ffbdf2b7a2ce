using Catga.Execution;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.Cluster.Mediator;

/// <summary>Reports messages that would behave differently if a follower forwarded them.</summary>
internal sealed class ForwardedMessageCheck(ForwardedMessages messages, IServiceProviderIsService services)
    : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        // These findings have their own code, because the project templates treat those of Catga's commands as errors.
        foreach (CommandTarget message in messages.All)
        {
            if (UnserializedMemberDetector.DescribeLost(message.Type) is { } lost)
                report.Add(WarningCode.MediatorMessageMember, lost);
            if (UnserializedMemberDetector.DescribeUnwritable(message.Type) is { } unwritable)
                report.Add(WarningCode.MediatorMessageMember, unwritable);
        }

        foreach (IGrouping<string, CommandTarget> shared in messages.SharedNames)
        {
            report.Add(
                WarningCode.SharedMediatorMessageName,
                $"The message name '{shared.Key}' is used by {List(shared)}, so the leader rejects it. Give each "
                + "message its own [MessageName].");
        }

        foreach (Type message in messages.Handled.Where(LacksAttributeOfBase))
        {
            report.Add(
                WarningCode.MediatorAttributeNotInherited,
                $"{message.Name} runs on any node, because it does not inherit [ForwardToLeader] or [LeaderOnly] from "
                + "its base type. If it needs the leader, add the attribute to it.");
        }

        bool hasHooks = services.IsService(typeof(IContextHook));
        CommandTarget[] affected =
        [
            .. messages.All.Where(message => hasHooks || message.Type.IsAssignableTo(typeof(IIdentified))),
        ];
        if (affected.Length > 0 && !messages.ForwardsAsCommands)
        {
            report.Add(
                WarningCode.MediatorContextNotForwarded,
                $"Catga would ignore {(hasHooks ? "context hooks and " : "")}IIdentified.MessageId for these messages "
                + $"of the Mediator package: {List(affected)}. Call AddMediatorCommandForwarding().");
        }

        return default;
    }

    private static bool LacksAttributeOfBase(Type message) =>
        !NeedsLeader(message) && message.BaseType is { } parent
        && (NeedsLeader(parent) || LacksAttributeOfBase(parent));

    private static bool NeedsLeader(Type message) =>
        ForwardedMessages.IsForwarded(message) || message.IsDefined(typeof(LeaderOnlyAttribute), inherit: false);

    private static string List(IEnumerable<CommandTarget> messages) =>
        StartupReport.List(messages.Select(message => message.Type.Name));
}
