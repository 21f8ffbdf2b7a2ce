/// <summary>The state of the running scenario. All of its code runs sequentially, even on two hosts.</summary>
class Journal(Scenario scenario)
{
    public Scenario Scenario => scenario;

    public ExpectedChanges Expected { get; } = new();

    public Emulation Emulation => field ??= new(this);

    /// <summary>The codes of the warnings and refusals. Background tasks can log too.</summary>
    public ConcurrentQueue<string> Warnings { get; } = [];

    /// <summary>The types of the commands that were sent.</summary>
    public HashSet<Type> SentTypes { get; } = [];

    /// <summary>The IDs of the stock items that the rival has changed.</summary>
    public HashSet<int> RivalChanges { get; } = [];

    public List<Observation> Observations { get; } = [];

    /// <summary>The sends that haven't returned, with the innermost one on top.</summary>
    public Stack<RunningSend> Sends { get; } = [];

    /// <summary>The message IDs by step number. A handler that is retried sends the same IDs again.</summary>
    public ConcurrentDictionary<int, Guid> MessageIds { get; } = [];

    /// <summary>The path of the running handler attempt.</summary>
    public string Attempt { get; set; } = "";

    /// <summary>The source of the token of the top-level command.</summary>
    public CancellationTokenSource Cancellation { get; set; } = new();

    public void Observe(string source, string value) => Observations.Add(new(Attempt, source, Emulation.ReplaceCodes(value)));
}

class RunningSend(Step step)
{
    public int Number => step.Number;

    public CommandPlan Command => step.Command!;

    public int Attempts { get; set; }
}
