using Catga.Store;
using Catga.Store.State;

namespace Catga.Cluster.Tests.Store;

/// <summary>Compares parallel random transactions with the same transactions in the order of the log.</summary>
public sealed class SerializableIsolationTests
{
    private const int Keys = 12;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Parallel_transactions_have_the_same_result_as_if_they_had_run_one_after_the_other(int seed)
    {
        using TestStore store = new(configure: options => options.MaxAttempts = 100);
        Random random = new(seed);
        List<(long Index, Func<SortedDictionary<string, int>, string> Work, string Seen)> history = [];

        for (int round = 0; round < 150; round++)
        {
            // Several transactions stop in the middle, and continue in a random order.
            List<TaskCompletionSource> gates = [];
            List<Task> running = [];
            int together = random.Next(2, 6);
            for (int i = 0; i < together; i++)
            {
                TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
                gates.Add(gate);
                Plan plan = new(random.Next());
                running.Add(RunAsync(store, plan, gate.Task, history));
            }

            foreach (TaskCompletionSource gate in gates.OrderBy(_ => random.Next()))
                gate.SetResult();
            await Task.WhenAll(running);
        }

        Assert.True(store.Log.LastIndex > history.Count, "Nothing conflicted: the test tests nothing.");
        SortedDictionary<string, int> model = new(StringComparer.Ordinal);
        foreach ((long _, Func<SortedDictionary<string, int>, string> work, string seen) in history.OrderBy(each => each.Index))
            Assert.Equal(work(model), seen);
        IStoreReader end = (await store.Store.ReadAsync(ReadConsistency.Local, TestStore.TestToken)).Value;
        Assert.Equal(model, end.Scan<int>("").ToDictionary(entry => entry.Key, entry => entry.Value));
    }

    private static async Task RunAsync(
        TestStore store, Plan plan, Task gate, List<(long, Func<SortedDictionary<string, int>, string>, string)> history)
    {
        bool first = true;
        string marker = $"m/{Guid.NewGuid():N}";
        CatgaResult<string> seen = await store.Store.TransactAsync<string>(
            async (transaction, _) =>
            {
                string text = plan.Run(new StoreWorld(transaction), before: true);
                if (first)
                    await gate;
                first = false;
                text += plan.Run(new StoreWorld(transaction), before: false);
                transaction.Put(marker, plan.Seed);
                return text;
            },
            TestStore.TestToken);
        Assert.True(seen.IsSuccess, seen.ToString());
        long index = store.Machine.State[StoreTable.Entries].TryGet(System.Text.Encoding.UTF8.GetBytes(marker), out var record)
            ? record.Version
            : throw new InvalidOperationException("It committed, and left no mark.");
        lock (history)
        {
            history.Add((index, model =>
            {
                ModelWorld world = new(model);
                string text = plan.Run(world, before: true) + plan.Run(world, before: false);
                model[marker] = plan.Seed;
                return text;
            }, seen.Value));
        }
    }

    /// <summary>The steps of one transaction. They depend only on the seed and on the values that the transaction reads.</summary>
    private sealed record Plan(int Seed)
    {
        public string Run(IWorld world, bool before)
        {
            Random random = new(Seed + (before ? 0 : 1));
            string seen = "";
            for (int step = random.Next(1, 5); step > 0; step--)
            {
                string key = $"k/{random.Next(Keys)}";
                switch (random.Next(5))
                {
                    case 0:
                        seen += $"{world.Scan("k/", random.Next(1, Keys))};";
                        break;
                    case 1:
                        world.Delete(key);
                        break;
                    case 2:
                        world.Put(key, random.Next(100));
                        break;
                    default:
                        int? value = world.Get(key);
                        seen += $"{value};";
                        world.Put($"k/{random.Next(Keys)}", (value ?? 0) + 1);
                        break;
                }
            }

            return seen;
        }
    }

    private interface IWorld
    {
        int? Get(string key);

        string Scan(string prefix, int max);

        void Put(string key, int value);

        void Delete(string key);
    }

    private sealed class StoreWorld(IStoreTransaction transaction) : IWorld
    {
        public int? Get(string key) => transaction.TryGet(key, out int value) ? value : null;

        public string Scan(string prefix, int max) =>
            string.Join(',', transaction.Scan<int>(prefix, max).Select(entry => $"{entry.Key}={entry.Value}"));

        public void Put(string key, int value) => transaction.Put(key, value);

        public void Delete(string key) => transaction.Delete(key);
    }

    private sealed class ModelWorld(SortedDictionary<string, int> model) : IWorld
    {
        public int? Get(string key) => model.TryGetValue(key, out int value) ? value : null;

        public string Scan(string prefix, int max) => string.Join(',', model
            .Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Take(max)
            .Select(entry => $"{entry.Key}={entry.Value}"));

        public void Put(string key, int value) => model[key] = value;

        public void Delete(string key) => model.Remove(key);
    }
}
