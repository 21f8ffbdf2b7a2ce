/// <summary>The state of the running scenario. All of its code runs sequentially in one scope.</summary>
class Journal
{
    public Scenario Scenario { get; set; } = null!;

    public List<Observation> Observations { get; } = [];

    public List<FailedAttempt> FailedAttempts { get; } = [];

    /// <summary>The sends that haven't returned, with the innermost one on top.</summary>
    public Stack<RunningSend> Sends { get; } = [];

    /// <summary>The message IDs by step number. A handler that is retried sends the same IDs again.</summary>
    public ConcurrentDictionary<int, Guid> MessageIds { get; } = [];

    /// <summary>The path of the running handler attempt.</summary>
    public string Attempt { get; set; } = "";

    /// <summary>The source of the token of the top-level command.</summary>
    public CancellationTokenSource Cancellation { get; set; } = new();

    public void Observe(string source, string value) => Observations.Add(new(Attempt, source, value));
}

class RunningSend(Step step)
{
    public int Number => step.Number;

    public CommandPlan Command => step.Command!;

    public int Attempts { get; set; }
}
