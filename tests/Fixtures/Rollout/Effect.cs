namespace Rollout;

/// <summary>What a handler has done for a sale. A handler that takes effect twice leaves two of them.</summary>
public sealed record Effect(Guid Id, string Step, int Sale, DateTimeOffset At);
