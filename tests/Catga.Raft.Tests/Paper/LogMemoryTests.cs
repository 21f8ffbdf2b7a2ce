namespace Catga.Raft.Tests.Paper;

public sealed class LogMemoryTests
{
    [Theory]
    [InlineData(30_000, 30_000, 10_001)]
    [InlineData(25_000, 30_000, 5_001)]
    [InlineData(30_000, 22_000, 2_001)]
    [InlineData(100, 30_000, 1)]
    public void Memory_keeps_the_unsettled_entries_and_the_last_20000_settled_ones(int committed, int persisted, int first)
    {
        Term term = new(1);
        RaftLog log = new(new(new LogIndex(0), Term.Zero, ClusterConfiguration.Empty), [], int.MaxValue);
        for (int index = 1; index <= 30_000; index++)
            log.Append(new() { Index = new(index), Term = term });

        log.Persisted(new(persisted), term);
        log.CommitTo(new(committed));

        Assert.False(log.IsInMemory(new(first - 1)));
        Assert.Equal(
            Enumerable.Range(first, 30_001 - first),
            log.Read(new(first), log.LastIndex, int.MaxValue, int.MaxValue).Select(entry => (int)entry.Index.Value));
    }
}
