using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace Catga.Cluster;

/// <summary>An owner's key and fencing token. Stores reject its commits once the key has a newer token.</summary>
/// <param name="Task">The name of the keyed task, or <see cref="ClaimPrefix"/> and the name of the claims.</param>
/// <param name="Key">The key.</param>
/// <param name="Token">The fencing token of the key's lock.</param>
internal sealed record KeyFence(string Task, string Key, long Token)
{
    /// <summary>The token of a paused key. No holder has a greater one, so none can start, in any release.</summary>
    public const long PausedToken = long.MaxValue;

    /// <summary>Separates the names of claims from those of tasks, which contain no slash.</summary>
    public const char ClaimPrefix = '/';

    private const string PausedDetail = "paused";

    /// <summary>The error with which a store rejects the token of a paused key.</summary>
    public static CatgaError PausedError { get; } = new(CatgaErrorCodes.Fenced, "An operator has paused the key.")
    {
        Details = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { [PausedDetail] = [] },
    };

    /// <summary>The fence of the owner that has sent the command to this one. A commit must pass both.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KeyFence? Sender { get; init; }

    /// <summary>Lists this fence and those of its senders.</summary>
    public IEnumerable<KeyFence> WithSenders()
    {
        for (KeyFence? each = this; each is not null; each = each.Sender)
            yield return each;
    }

    /// <summary>Adds the fences of a sender to this one.</summary>
    public KeyFence WithSender(KeyFence? sender) =>
        sender is null ? this
        : sender.WithSenders().Any(each => (each.Task, each.Key, each.Token) == (Task, Key, Token)) ? sender
        : this with { Sender = sender };

    public static bool IsPaused(CatgaError? refusal) => refusal?.Details?.ContainsKey(PausedDetail) == true;

    /// <summary>Returns an ID that every store can save and compare, whatever characters the key has.</summary>
    public string CreateId() => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Task}/{Key}")));

    /// <summary>Creates the error for a transaction that this fence rejects.</summary>
    public CatgaError Refuse() => new(
        CatgaErrorCodes.Fenced,
        $"Nothing was saved, because the {(Task.StartsWith(ClaimPrefix) ? $"claim of {Task[1..]}" : $"task {Task}")} "
        + $"no longer owns the key '{LogSafeText.Escape(Key)}' with fencing token {Token}.")
    {
        Details = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [Redelivery.TerminalErrors.FormerHolder] = [Key],
        },
    };
}
