using System.Text;
using Catga.Raft.Hosting;

namespace Catga.Raft.Tests.Hosting.Recovery;

/// <summary>A state that records all commands in order.</summary>
internal sealed class CommandListStateMachine : IReplicatedState
{
    public List<string> Lines { get; private set; } = [];

    public object? Apply(LogIndex index, ReadOnlyMemory<byte> command)
    {
        Lines.Add(Encoding.UTF8.GetString(command.Span));
        return null;
    }

    public IStateSnapshot TakeSnapshot() => new Snapshot(string.Join('\n', Lines));

    public void Restore(Stream content)
    {
        using StreamReader reader = new(content);
        Lines = [.. reader.ReadToEnd().Split('\n')];
    }

    private sealed class Snapshot(string text) : IStateSnapshot
    {
        public void WriteTo(Stream destination) => destination.Write(Encoding.UTF8.GetBytes(text));

        public void Dispose()
        {
        }
    }
}
