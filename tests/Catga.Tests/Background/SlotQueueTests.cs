using Catga.Background;
using Catga.TestKit.Clocks;

namespace Catga.Tests.Background;

public sealed class SlotQueueTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(10_000, 4, false)]
    [InlineData(1, 9, false)]
    [InlineData(10, 6, true)]
    public async Task Only_a_long_wait_in_a_long_queue_is_an_overload(int waiting, int seconds, bool isOverloaded)
    {
        SlotQueue queue = new(slots: 2, _clock);
        Task<bool>[] callers = [.. Enumerable.Range(0, 2 + waiting).Select(_ => queue.TakeAsync(Timeout.InfiniteTimeSpan, default).AsTask())];

        _clock.Advance(TimeSpan.FromSeconds(seconds));

        Assert.Equal(isOverloaded, queue.IsOverloaded);
        foreach (Task<bool> caller in callers)
        {
            Assert.True(await caller);
            queue.Release();
        }

        Assert.False(queue.IsOverloaded);
    }
}
