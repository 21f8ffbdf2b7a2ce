namespace Catga.Cluster.KeyedTasks;

/// <summary>A problem of a keyed task. A key can be personal data, and anyone can read the health check.</summary>
/// <param name="Text">The sentence for the log and the dashboard, which can name keys.</param>
/// <param name="WithoutKeys">The sentence for the health check.</param>
internal sealed record KeyProblem(string Text, string WithoutKeys)
{
    public KeyProblem(string text)
        : this(text, text)
    {
    }

    /// <summary>Completes a sentence with the keys, or with their number.</summary>
    public static KeyProblem Of(string start, IReadOnlyCollection<string> keys, string quote = "'") => new(
        $"{start}: {KeyListFormatter.Join(keys, quote)}.", $"{start}: {keys.Count} in total; see the log.");
}
