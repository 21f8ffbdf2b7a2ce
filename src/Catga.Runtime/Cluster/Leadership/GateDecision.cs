namespace Catga.Cluster.Leadership;

/// <summary>Decides what <see cref="ClusterGate"/> does next with a request for the leader.</summary>
internal static class GateDecision
{
    /// <summary>Returns the next step. Only a request without an admission depends on the role.</summary>
    /// <param name="admission">What the running work already grants the request.</param>
    /// <param name="role">The role of this node.</param>
    /// <param name="canForward">True for <c>[ForwardToLeader]</c>, and false for <c>[LeaderOnly]</c>.</param>
    internal static GateStep Decide(Admission admission, NodeRole role, bool canForward) => (admission, role) switch
    {
        (Admission.Held, _) => GateStep.Continue,
        (Admission.Lost, _) => GateStep.Cancel,
        (Admission.OfLeaderWork, _) => GateStep.RunInTermOfSender,
        (_, NodeRole.Leader) => GateStep.Run,
        (_, NodeRole.UnconfirmedLeader) => GateStep.ConfirmAndRun,
        (_, NodeRole.StateLost) => GateStep.RefuseForLostState,
        _ when !canForward => GateStep.RefuseAsFollower,
        (_, NodeRole.Follower) => GateStep.Forward,
        _ => GateStep.WaitForLeader,
    };
}

/// <summary>What the work that sends a request already grants it.</summary>
internal enum Admission
{
    /// <summary>The request is new work.</summary>
    None,

    /// <summary>The request is a command that the leader has admitted, or is a part of that command.</summary>
    Held,

    /// <summary>The same, but that leadership has ended. The command's origin sends it to the next leader.</summary>
    Lost,

    /// <summary>Work of the leader sends the command. The next leader could not tell that it is late.</summary>
    OfLeaderWork,
}

/// <summary>What this node can do with a new request for the leader.</summary>
internal enum NodeRole
{
    /// <summary>No leader is known, or this node is handing leadership over.</summary>
    WithoutLeader,

    Leader,

    /// <summary>This node was elected, but the majority is late in confirming it.</summary>
    UnconfirmedLeader,

    Follower,

    /// <summary>No leader can be elected until an operator intervenes.</summary>
    StateLost,
}

internal enum GateStep
{
    Continue,
    Cancel,
    RunInTermOfSender,
    Run,
    ConfirmAndRun,
    Forward,
    WaitForLeader,
    RefuseAsFollower,
    RefuseForLostState,
}
