using Catga.Jobs.Batches;
using Catga.Messaging;

namespace Catga.Jobs.Tests.Queues;

/// <summary>Reads batches as they are stored. Never change these texts, because stores contain such runs.</summary>
public sealed class BatchFormatTests
{
    private const string FirstId = "0197a000-0000-7000-8000-000000000010";

    [Fact]
    public void A_stored_batch_has_the_outcome_and_the_id_of_each_item()
    {
        JobRun run = CreateRun("catga.jobs.batch", $$"""
            {"finalMessage":"report","firstId":"{{FirstId}}","digest":"00ff","outcomes":"Y2BkZGJmAQA"}
            """);

        RunBatchStatus batch = BatchRuns.ReadStatus(run);

        Assert.True(BatchRuns.IsBatch(run));
        Assert.Equal(new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero), BatchRuns.SweptAt(run));
        Assert.Equal((1, 2, 1, 1, 1), (batch.Pending, batch.Succeeded, batch.Failed, batch.Stopped, batch.Skipped));
        Assert.Equal([Guid.Parse("0197a000-0000-7000-8000-000000000013")], batch.FailedRunIds);
        Assert.Equal(Guid.Parse("0197a000-0000-7000-8000-000000000016"), batch.FinalRunId);
    }

    [Fact]
    public void A_stored_batch_keeps_its_final_command_and_the_members_of_later_releases()
    {
        JobRun run = CreateRun("catga.jobs.batch", $$"""
            {"finalMessage":"report","firstId":"{{FirstId}}","digest":"00ff","outcomes":"AwA","later":7,"final":
            {"id":"{{FirstId}}","job":"","message":"report","content":"{}","dueAt":"2027-01-01T00:00:00+00:00",
            "startAt":"2027-01-01T00:00:00+00:00","queue":"reports","headers":{"tenant":"ann"} } }
            """);

        StoredBatch rewritten = StoredBatch.Read(run with { Content = StoredBatch.Read(run).Write() });

        Assert.Equal(("report", "00ff"), (rewritten.FinalMessage, rewritten.Digest));
        Assert.Equal(("reports", "ann"), (rewritten.Final?.Queue, rewritten.Final?.Headers?["tenant"]));
        Assert.Equal(7, rewritten.UnknownMembers?["later"].GetInt32());
    }

    [Fact]
    public void A_stored_page_has_its_items()
    {
        JobRun run = CreateRun("catga.jobs.batch_page", $$"""
            {"batchId":"{{FirstId}}","items":"i65WykxRslIyMLQ0TzQwMNA1ABHmIMICxoUAQwMlHaWs_CSgYiAjN7W4ODE9FcjJTczMAQok5-eVpOaVAAWqa4HclNJURxDHyMDIXNfAEIhCDAyswEgbTALVFJckFpUQVFVYmloKs6dYqTYWAA"}
            """);

        BatchPage page = BatchPage.Read(run);

        JobRun item = Assert.Single(page.Unpack());
        Assert.True(BatchRuns.IsPage(run));
        Assert.Equal((Guid.Parse(FirstId), "mail", "mails"), (page.BatchId, item.Message, item.Queue));
    }

    [Fact]
    public void The_batch_header_that_the_previous_release_propagates_is_no_content_and_makes_no_item()
    {
        JobRun batch = CreateRun("catga.jobs.batch", $$"""
            {"finalMessage":"report","firstId":"{{FirstId}}","digest":"00ff","outcomes":"Y2BkZGJmAQA"}
            """);

        Assert.Null(new ContextHeaders([], []).Describe(new Dictionary<string, string> { ["catga.run.batch"] = FirstId }));
        Assert.False(BatchRuns.HasAnyItem(batch, [Guid.NewGuid()]));
        Assert.True(BatchRuns.HasAnyItem(batch, [Guid.NewGuid(), Guid.Parse(FirstId)]));
    }

    private static JobRun CreateRun(string message, string content) => new()
    {
        Id = Guid.Parse(FirstId),
        Job = "",
        Queue = "catga.batches",
        Message = message,
        Content = content,
        DueAt = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero),
        StartAt = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero).AddDays(365_000),
    };
}
