namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// A client's operation, its start time and its response. The client can send it several times, to several nodes, with
/// the same number. Without a response, it may have taken effect or may do so later.
/// </summary>
public sealed class ClientOperation(long id, int key, bool isRead, TimeSpan invokedAt, bool isReset = false)
{
    private int _asked;
    private int _refused;

    public long Id => id;

    public int Key => key;

    public bool IsRead => isRead;

    /// <summary>Whether the operation sets the counter to zero instead of incrementing it.</summary>
    public bool IsReset => isReset;

    public TimeSpan Invoked { get; } = invokedAt;

    /// <summary>The time and the node of the last attempt.</summary>
    public TimeSpan LastAsked { get; private set; }

    public NodeId LastNode { get; private set; }

    /// <summary>The time of the response, or the maximum value if there was none.</summary>
    public TimeSpan Returned { get; private set; } = TimeSpan.MaxValue;

    public CounterValue Result { get; private set; }

    public bool IsAnswered => Returned != TimeSpan.MaxValue;

    /// <summary>Whether every attempt was rejected or overwritten in the log, so that it never takes effect.</summary>
    public bool IsVoid => !IsAnswered && _asked == _refused;

    /// <summary>Whether the outcome is unknown.</summary>
    public bool IsOpen => !IsAnswered && _asked > _refused;

    /// <summary>Returns the counter after this operation.</summary>
    public CounterValue After(CounterValue before) => new(isReset ? 0 : before.Value + 1, id);

    public void Ask(TimeSpan at, NodeId node)
    {
        _asked++;
        (LastAsked, LastNode) = (at, node);
    }

    public void Refuse() => _refused++;

    public void Return(TimeSpan at, CounterValue result)
    {
        if (!IsAnswered)
            (Returned, Result) = (at, result);
    }
}
