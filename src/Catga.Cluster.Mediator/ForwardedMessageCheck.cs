using Catga.Execution;
using Catga.Startup;

namespace Catga.Cluster.Mediator;

/// <summary>Reports messages that would behave differently if a follower forwarded them.</summary>
internal sealed class ForwardedMessageCheck(ForwardedMessages messages) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        foreach (CommandTarget message in messages.All)
        {
            if (UnserializedMemberDetector.DescribeLost(message.Type) is { } lost)
                report.Add(WarningCode.MemberLost, lost);
            if (UnserializedMemberDetector.DescribeUnwritable(message.Type) is { } unwritable)
                report.Add(WarningCode.PrincipalMember, unwritable);
        }

        foreach (IGrouping<string, CommandTarget> shared in messages.SharedNames)
        {
            report.Add(
                WarningCode.SharedMediatorMessageName,
                $"The message name '{shared.Key}' is used by {List(shared)}, so the leader rejects it. Give each "
                + "message its own [MessageName].");
        }

        return default;
    }

    private static string List(IEnumerable<CommandTarget> messages) =>
        StartupReport.List(messages.Select(message => message.Type.Name));
}
