using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Catga.Background;

/// <summary>Decides whether and when to retry work of any origin. It has no clock and no store.</summary>
/// <param name="MaxAttempts">How many attempts can fail.</param>
/// <param name="Backoff">Returns the delay after a number of failures, which is at least 1.</param>
internal sealed record AttemptPolicy(int MaxAttempts, Func<int, TimeSpan> Backoff)
{
    /// <summary>The maximum number of attempts with an unknown outcome, as when work crashes its process.</summary>
    internal const int MaxUnknownOutcomes = 3;

    private const double MaxJitter = 0.2;

    private static readonly TimeSpan ShortDelay = TimeSpan.FromSeconds(10);

    /// <summary>Whether each delay is up to 20% shorter, so that simultaneous failures retry separately.</summary>
    private bool HasJitter { get; init; }

    internal static AttemptPolicy Exponential(int maxAttempts, TimeSpan first, TimeSpan maxDelay, int factor = 2) =>
        new(maxAttempts,
            failures => ExponentialBackoff.Delay(failures, first, maxDelay > first ? maxDelay : first, factor))
        {
            HasJitter = true,
        };

    /// <summary>Creates a policy with one retry for each delay.</summary>
    internal static AttemptPolicy Of(IReadOnlyList<TimeSpan> delays) =>
        new(delays.Count + 1, failures => delays[int.Min(failures, delays.Count) - 1]);

    /// <summary>Decides what follows an attempt.</summary>
    /// <param name="outcome">How the attempt has ended.</param>
    /// <param name="id">The ID of the run or the message, which seeds the jitter.</param>
    /// <param name="failures">How many attempts have failed before this one.</param>
    /// <param name="unknownOutcomes">How many attempts have begun and not failed, including this one.</param>
    internal AttemptDecision Decide(
        AttemptOutcomeKind outcome, Guid id, int failures, int unknownOutcomes = 1) => outcome switch
        {
            AttemptOutcomeKind.Succeeded or AttemptOutcomeKind.Committed => new(PostAttemptAction.Done),
            AttemptOutcomeKind.Failed when failures + 1 < MaxAttempts => Retry(Backoff(failures + 1), id, failures),
            AttemptOutcomeKind.Unavailable => Retry(Backoff(failures + 1), id, failures),
            AttemptOutcomeKind.Unknown when unknownOutcomes < MaxUnknownOutcomes => Retry(ShortDelay, id, failures),
            AttemptOutcomeKind.Interrupted => new(PostAttemptAction.GiveBack),

            // Jitter keeps two runs that were postponed because of each other from overlapping again.
            AttemptOutcomeKind.Postponed => new(PostAttemptAction.GiveBack, Shorten(ShortDelay, id, failures)),
            _ => new(PostAttemptAction.Fail),
        };

    // Stores keep whole milliseconds.
    private static TimeSpan Shorten(TimeSpan delay, Guid id, int failures)
    {
        byte[] digest = SHA256.HashData([.. id.ToByteArray(), (byte)failures]);
        double share = MaxJitter * BinaryPrimitives.ReadUInt32BigEndian(digest) / uint.MaxValue;
        return delay - TimeSpan.FromMilliseconds((long)(delay.TotalMilliseconds * share));
    }

    private AttemptDecision Retry(TimeSpan delay, Guid id, int failures) =>
        new(PostAttemptAction.Retry, HasJitter ? Shorten(delay, id, failures) : delay);
}

/// <summary>The step that follows an attempt, and its delay.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct AttemptDecision(PostAttemptAction Step, TimeSpan Delay = default)
{
    /// <summary>The time until the next attempt; null if there is none.</summary>
    internal TimeSpan? RetryAfter => Step is PostAttemptAction.Retry or PostAttemptAction.GiveBack ? Delay : null;
}

/// <summary>What can follow an attempt.</summary>
internal enum PostAttemptAction
{
    Done,

    /// <summary>The attempt counts, and another one follows.</summary>
    Retry,

    /// <summary>The work becomes a dead letter, and waits for an operator.</summary>
    Fail,

    /// <summary>The attempt does not count, and another one follows.</summary>
    GiveBack,
}
