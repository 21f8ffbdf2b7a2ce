using System.Text.Json;

namespace Catga.Jobs.Batches;

/// <summary>Compressed items of a batch that are not in their queues yet.</summary>
/// <remarks>A transaction of the replicated store can add about 1,000 runs, but many more items in this form.</remarks>
internal sealed record BatchPage(Guid BatchId, string Items)
{
    private const int MaxBytes = 64 * 1024;
    private const int MaxItemBytes = 16 * 1024;

    /// <summary>Replaces items with pages. A large item stays as it is, so that the store checks its size.</summary>
    internal static IEnumerable<JobRun> Pack(JobRun batch, JobRun[] items)
    {
        List<JobRun> page = [];
        int bytes = 0;
        int nextIndex = items.Length + 1;
        foreach (JobRun item in items)
        {
            int size = JsonSerializer.SerializeToUtf8Bytes(item, BatchJson.Default.JobRun).Length;
            if (size > MaxItemBytes)
            {
                yield return item;
                continue;
            }

            if (bytes + size > MaxBytes)
                yield return ClosePage();
            page.Add(item);
            bytes += size;
        }

        if (page.Count > 0)
            yield return ClosePage();

        JobRun ClosePage()
        {
            string content = new BatchPage(batch.Id, "").WriteWith(page);
            page = [];
            bytes = 0;
            return batch with
            {
                Id = StoredBatch.IdAt(items[0].Id, nextIndex++),
                Message = BatchRuns.PageMessage,
                Content = content,
                StartAt = batch.StartAt + TimeSpan.FromTicks(nextIndex),
            };
        }
    }

    internal static BatchPage Read(JobRun run) => JsonSerializer.Deserialize(run.Content, BatchJson.Default.BatchPage)!;

    /// <summary>Returns the content of a page that has these items.</summary>
    internal string WriteWith(List<JobRun> items)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(items, BatchJson.Default.ListJobRun);
        return JsonSerializer.Serialize(this with { Items = CompressedText.Write(json) }, BatchJson.Default.BatchPage);
    }

    internal List<JobRun> Unpack() =>
        JsonSerializer.Deserialize(CompressedText.Read(Items), BatchJson.Default.ListJobRun)!;
}
