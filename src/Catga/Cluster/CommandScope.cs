namespace Catga.Cluster;

/// <summary>Provides the command that the current handler is running for. A handler can inject it.</summary>
/// <remarks>The value flows with the asynchronous call, so one instance serves the whole container.</remarks>
public sealed class CommandScope
{
    private readonly AsyncLocal<AmbientContext?> _context = new();

    /// <summary>The command's ID, deadline and caller; null unless a leader, bus or job command is running.</summary>
    public CommandContext? Current => Ambient.Current;

    /// <summary>
    /// The headers that propagate to the commands and messages that the current code sends, including the IDs in
    /// <see cref="Messaging.MessageHeaders"/>. Names are case-insensitive.
    /// </summary>
    public IReadOnlyDictionary<string, string> Headers
    {
        get
        {
            AmbientContext context = Ambient;
            IReadOnlyDictionary<string, string> headers = context.Headers ?? Messaging.MessageHeaders.None;
            return context.RequestTenant?.AddTo(headers) ?? headers;
        }

        internal set
        {
            if (!ReferenceEquals(value, Ambient.Headers ?? Messaging.MessageHeaders.None))
                Ambient = Ambient with { Headers = value };
        }
    }

    /// <summary>The ambient state. A new value applies until the caller's async method returns.</summary>
    internal AmbientContext Ambient
    {
        get => _context.Value ?? AmbientContext.None;
        set => _context.Value = value;
    }

    /// <summary>The newer of the command's and the enclosing task's terms; null if neither has one.</summary>
    internal LeadershipTerm? Leadership =>
        Ambient.Admitted is { } admitted && !(Ambient.Leadership?.Term > admitted.Term) ? admitted : Ambient.Leadership;
}
