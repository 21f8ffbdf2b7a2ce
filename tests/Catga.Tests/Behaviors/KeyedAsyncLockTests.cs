using Catga.Background;

namespace Catga.Tests.Behaviors;

public sealed class KeyedAsyncLockTests
{
    [Fact]
    public void Only_the_oldest_ticket_of_each_key_holds_the_lock_whichever_tickets_are_disposed()
    {
        Random random = new(Seed: 1);
        KeyedAsyncLock<int> locks = new();
        List<KeyedAsyncLock<int>.Ticket> open = [];

        for (int step = 0; step < 2_000; step++)
        {
            if (open.Count == 0 || random.Next(2) == 0)
            {
                open.Add(locks.Enqueue(random.Next(3)));
            }
            else
            {
                KeyedAsyncLock<int>.Ticket ticket = open[random.Next(open.Count)];
                open.Remove(ticket);
                ticket.Dispose();
                ticket.Dispose();
            }

            KeyedAsyncLock<int>.Ticket[] oldest = [.. open.DistinctBy(ticket => ticket.Key)];
            Assert.Equal(oldest, open.Where(ticket => ticket.Acquired.IsCompleted));
            Assert.Equal(open.Count, oldest.Sum(holder => holder.WaitingCount + 1));
            for (int key = 0; key < 3; key++)
                Assert.Same(Array.Find(oldest, ticket => ticket.Key == key), locks.FindHolder(key));
        }
    }
}
