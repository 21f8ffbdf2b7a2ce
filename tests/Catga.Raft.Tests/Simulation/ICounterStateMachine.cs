using Catga.Raft.Hosting;

namespace Catga.Raft.Tests.Simulation;

/// <summary>A replicated state that contains counters, regardless of its implementation.</summary>
public interface ICounterStateMachine : IReplicatedState
{
    /// <summary>What a client would read here.</summary>
    CounterValue Read(int key);

    /// <summary>Creates the command for a client's operation, based on this node's current state.</summary>
    byte[] CommandFor(ClientOperation operation);
}
