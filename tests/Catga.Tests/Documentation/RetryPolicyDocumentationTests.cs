using System.Reflection;
using Catga.Redelivery;
using Catga.TestKit.Versions;

namespace Catga.Tests.Documentation;

public sealed class RetryPolicyDocumentationTests
{
    private static readonly Guid Id = new("0198c3a0-0000-7000-8000-000000000007");

    private static readonly (string Origin, RedeliveryPolicy Policy)[] Rows =
    [
        ("Client, follower or custom source", RedeliveryPolicy.Sender),
        ("Command from a broker", RedeliveryPolicy.Broker),
        ("Event", RedeliveryPolicy.Event),
        ("Enqueued command, timer, delayed command or job", RedeliveryPolicy.Queue),
        ("The same, for the owner of a key", RedeliveryPolicy.QueueForOwner),
        ("Event for a `[Background]` handler", RedeliveryPolicy.QueuedMessage),
    ];

    [Fact]
    public void The_reference_shows_the_decisions_of_every_row_of_the_policy()
    {
        string[] page = File.ReadAllLines(Path.Combine(Release.Repository, "docs", "reference", "retries.md"));
        IEnumerable<object?> declared = typeof(RedeliveryPolicy).GetProperties(BindingFlags.Static | BindingFlags.NonPublic)
            .Select(property => property.GetValue(obj: null));

        Assert.Equal(Rows.Select(row => Describe(row.Origin, row.Policy)), page.Where(line => line.StartsWith('|')).Skip(2));
        Assert.All(declared, policy => Assert.Contains(Rows, row => ReferenceEquals(row.Policy, policy)));
    }

    // Replicas of different releases retry the same messages and runs.
    [Fact]
    public void The_derived_ids_are_those_of_earlier_releases() => Assert.Equal(
        ("61083a7b-7994-8ccc-b472-3f21c3183275", "1b85203a-a96f-81f6-8ba4-15a3e63779ca"),
        ($"{RedeliveryPolicy.Broker.IdOf(Id, failures: 2, hasTransaction: false)}", $"{RedeliveryPolicy.Queue.IdOf(Id, failures: 2, hasTransaction: true)}"));

    private static string Describe(string origin, RedeliveryPolicy policy)
    {
        string success = policy.Success == SuccessRecordKind.Reply ? "The reply"
            : policy.RecordsSuccess(endsRun: true) ? "The run and the reply" : "The run";
        string final = policy.IsFinal(new CatgaError("shop.declined", "No.")) ? "Refusals"
            : policy.IsFinal(CatgaError.Permanent("No.")) ? "Permanent" : "The sender decides";
        string late = policy.RefusesLateSuccess ? "No" : "Yes";
        return $"| {origin} | {DescribeId(policy, hasTransaction: true)} | {DescribeId(policy, hasTransaction: false)} | {success} | {final} | {late} |";
    }

    private static string DescribeId(RedeliveryPolicy policy, bool hasTransaction) =>
        policy.IdOf(Id, failures: 0, hasTransaction, DateTimeOffset.UnixEpoch) != Id ? "New"
        : policy.IdOf(Id, failures: 1, hasTransaction) == Id ? "Same" : "New after a failure";
}
