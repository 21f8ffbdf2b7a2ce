namespace Catga.Cluster.KeyedTasks;

/// <summary>Finds the keys of one task that do not run, for the health check, the dashboard and the log.</summary>
/// <remarks>Nodes describe the same problem with the same sentence, so that the dashboard shows it once.</remarks>
internal sealed class UnservedKeyTracker(string task, KeyedTaskServices shared)
{
    private Dictionary<string, long> _freeSince = new(StringComparer.Ordinal);
    private Dictionary<string, long> _refusedSince = new(StringComparer.Ordinal);
    private volatile KeyProblem[] _sentences = [];

    public IReadOnlyList<KeyProblem> Sentences => _sentences;

    /// <summary>The number of keys that have had no holder for too long, or that keep failing on theirs.</summary>
    public int UnservedCount { get; private set; }

    public void Clear() => (_sentences, _freeSince, _refusedSince, UnservedCount) = ([], [], [], 0);

    /// <summary>How long this node has seen no holder of a key.</summary>
    public TimeSpan FreeFor(string key) => TimeSince(_freeSince, key);

    /// <summary>Updates the problems after a balancing round.</summary>
    /// <param name="cache">The keys.</param>
    /// <param name="plan">The plan of this round.</param>
    /// <param name="holders">The locks.</param>
    /// <param name="runs">The runners of this node's keys.</param>
    /// <param name="failure">Why the locks of the other nodes are not known; null if they are.</param>
    public void Update(
        KeySourceCache cache, KeyAssignmentPlan plan, KeyHolders holders,
        IReadOnlyDictionary<string, KeyedTaskRunner> runs, CatgaError? failure)
    {
        _freeSince =
            Keep(_freeSince, plan.Free.Where(key => runs.GetValueOrDefault(key) is not { TimeSinceCancel: null }));
        _refusedSince = Keep(_refusedSince, plan.Refused);

        // A key that replaces another one has to wait until that has ended.
        string[] surplus =
            [.. plan.Refused.Where(key => cache.Keys!.Count > shared.Options.MaxKeys && failure is null)];
        string[] nowhere =
        [
            .. _freeSince.Keys.Where(key => FreeFor(key) > shared.DowntimeThreshold),
            .. plan.Refused.Except(surplus)
                .Where(key => !runs.ContainsKey(key) && TimeSince(_refusedSince, key) > shared.DowntimeThreshold),
        ];
        string[] stubborn =
            [.. runs.Values.Where(each => each.TimeSinceCancel > shared.TimeToLive).Select(each => each.Key)];
        List<KeyProblem> sentences = [.. cache.Problems];
        if (surplus.Length > 0)
        {
            Add(sentences, LogLevel.Error, "surplus", KeyProblem.Of(
                $"{task} has {cache.Keys!.Count} keys, but Cluster:Tasks:MaxKeys allows {shared.Options.MaxKeys}. It "
                + "runs that many and rejects these", surplus));
        }

        if (nowhere.Length > 0)
        {
            Add(sentences, LogLevel.Warning, "nowhere", KeyProblem.Of(
                failure is null
                    ? $"No node is running these keys of {task}"
                    : $"These keys of {task} may not be running because no leader responds",
                nowhere));
        }

        if (stubborn.Length > 0)
        {
            Add(sentences, LogLevel.Warning, "stubborn",
                KeyProblem.Of($"{task} ignores cancellation, so these keys cannot move or stop", stubborn));
        }

        UnservedCount = nowhere.Length + holders.NodeOfKey.Count(each => !holders.IsPaused(each.Key)
            && (holders.HasHint(PlacementHint.Failed, each.Key, each.Value)
                || runs.GetValueOrDefault(each.Key)?.Obstacle is not null));
        if (holders.Nodes.Contains(shared.Node) && !holders.FindWorkingNodes().Contains(shared.Node))
        {
            sentences.Add(
                new($"{task} keeps failing on {shared.Node}, so other nodes run its keys. See that node's log."));
        }

        AddObstacles(sentences, runs.Values);
        _sentences = [.. sentences];
    }

    private void AddObstacles(List<KeyProblem> sentences, IEnumerable<KeyedTaskRunner> runs)
    {
        foreach (IGrouping<string?, string> keys in runs.Select(runner => (runner.Key, runner.Obstacle))
            .Where(run => run.Obstacle is not null)
            .GroupBy(run => run.Obstacle, run => run.Key, StringComparer.Ordinal))
        {
            KeyProblem sentence =
                KeyProblem.Of($"No node is running these keys of {task} because the task {keys.Key}", [.. keys]);

            // Failures are already logged, so they are only listed here.
            if (keys.Key == KeyedTaskRunner.StillLoading)
                Add(sentences, LogLevel.Warning, "loading", sentence);
            else
                sentences.Add(sentence);
        }
    }

    private void Add(List<KeyProblem> sentences, LogLevel level, string kind, KeyProblem sentence)
    {
        sentences.Add(sentence);
        if (!_sentences.Contains(sentence) && shared.LogThrottle.ShouldLog($"{task}/{kind}", kind))
            KeyedTaskLog.Problem(shared.Logger, level, sentence.Text);
    }

    private TimeSpan TimeSince(Dictionary<string, long> times, string key) =>
        times.TryGetValue(key, out long since) ? shared.Clock.GetElapsedTime(since) : TimeSpan.Zero;

    private Dictionary<string, long> Keep(Dictionary<string, long> times, IEnumerable<string> keys)
    {
        long now = shared.Clock.GetTimestamp();
        return keys.ToDictionary(key => key, key => times.GetValueOrDefault(key, now), StringComparer.Ordinal);
    }
}
