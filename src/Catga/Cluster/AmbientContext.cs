using Catga.Tenancy;

namespace Catga.Cluster;

/// <summary>The ambient state that handlers can read. The code that runs commands derives from it.</summary>
internal record AmbientContext
{
    internal static AmbientContext None { get; } = new();

    /// <summary>The headers to propagate; null if there are none.</summary>
    internal IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The tenant of the HTTP request, which applies if <see cref="Headers"/> has none.</summary>
    internal RequestTenant? RequestTenant { get; init; }

    /// <summary>The leadership of a singleton task. A command has its own.</summary>
    internal LeadershipTerm? Leadership { get; init; }

    /// <summary>The command from which the work comes, even if it has ended.</summary>
    internal virtual CommandContext? Current => null;

    /// <summary>The term in which that command was admitted.</summary>
    internal virtual LeadershipTerm? Admitted => null;

    /// <summary>Whether that command is still running, and an HTTP request has sent it.</summary>
    internal virtual bool RunsForUser => false;
}
