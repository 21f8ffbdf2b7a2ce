using Catga.Cluster;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;

namespace Catga.Jobs.Tests;

/// <summary>Replicas of earlier releases read and write these values.</summary>
public sealed class StorageFormatCompatibilityTests
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_hold_is_stored_as_the_progress_of_two_reserved_IDs()
    {
        QueuePause hold = new(Noon, Noon.AddMinutes(5));

        CoordinationRecord record = hold.WriteTo(new(CoordinationRecord.PauseOf("mails"), Version: 0));

        Assert.Equal("queue/paused/mails", record.Name);
        Assert.Equal(
            [(Guid.Empty, "2026-03-01T12:00:00.0000000+00:00"), (Guid.AllBitsSet, "2026-03-01T12:05:00.0000000+00:00")],
            record.ReadProgress().Select(each => (each.Key, each.Value.Text!)));
        Assert.Equal(hold, QueuePause.ReadAll([record])["mails"]);
    }

    [Fact]
    public void A_pause_is_stored_without_an_end() => Assert.Equal(
        [Guid.Empty], new QueuePause(Noon, Until: null).WriteTo(new("queue/paused/mails", Version: 0)).ReadProgress().Keys);

    [Fact]
    public void A_rate_limit_stamp_is_the_next_version_of_its_record() => Assert.Equal(
        "8", RateLimitStamp.Renew(new("queue/mails", Version: 7)).ReadProgress()[Guid.Empty].Text);

    [Fact]
    public void Generated_IDs_and_timer_IDs_keep_their_suffixes()
    {
        Assert.EndsWith("ca76a0", RunIdSuffix.Generated.WriteTo(Guid.NewGuid()).ToString(), StringComparison.Ordinal);
        Assert.All(
            RunIds.OfTimer("order/7", "payment"), id => Assert.EndsWith("ca76a0713e", id.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public void A_paused_key_has_the_greatest_token() => Assert.Equal(long.MaxValue, KeyFence.PausedToken);
}
