using Catga.TestKit.Waiting;
using CheckoutNode;

namespace Catga.Service.Tests.Events.Faults;

/// <summary>The batch of docs/guides/batches.md on three processes.</summary>
public sealed class BatchCrashTests(Databases databases)
{
    private const int Hanging = 40;

    private static readonly int Items = Rounds.Of(brief: 200, extended: 10_000);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(Rounds.Of(brief: 3, extended: 15));

    [Fact]
    [Trait("Kind", "Elections")]
    public async Task The_final_command_runs_once_with_exact_counts_despite_kills_failures_and_stops()
    {
        string[] settings = [$"ConnectionStrings:Shop={databases.CreateOnPostgres()};Maximum Pool Size=30"];
        await using Replica survivor = Replica.Of("CheckoutNode", databases.Folder, settings);
        await using Replica first = Replica.Of("CheckoutNode", databases.Folder, settings);
        await using Replica second = Replica.Of("CheckoutNode", databases.Folder, settings);
        await survivor.StartAsync("CreatesTables=true");
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        (Guid large, Guid empty, Guid quick, Guid late) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        int failing = (Items - Hanging) / 10;
        int sent = Items - Hanging - failing;

        await PostAsync(first, $"/batches/{empty}?items=0&hanging=0");
        await PostAsync(second, $"/batches/{quick}?items=3&hanging=0&returnsAfterEnd=true");
        await PostAsync(survivor, $"/batches/{late}?items=0&hanging=1");
        await PostAsync(survivor, $"/batches/{late}/expire");
        Assert.Equal("1", await survivor.TryAsync(HttpMethod.Post, $"/batches/{late}/cancel"));
        await PostAsync(survivor, $"/batches/{large}?items={Items - Hanging}&hanging={Hanging}");
        await WaitForAsync(batch => batch.Succeeded >= sent / 4);
        await first.KillAsync();
        await WaitForAsync(batch => batch.Succeeded >= sent / 2);
        await second.KillAsync();

        // There are more hanging items than slots, so some are stopped while they run, and some while they wait.
        await Poll.UntilAsync("a hanging item", async () => await survivor.ReadAsync<int>("/runs/Running?text=:-") > 1, Limit);
        await Poll.UntilAsync(
            "the end of all runs",
            async () =>
            {
                await PostAsync(survivor, "/catga/dashboard/lists/runs/stop?state=waiting&text=:-");
                await PostAsync(survivor, "/catga/dashboard/lists/runs/stop?state=running&text=:-");
                return (await ReadOutcomesAsync())[large].Contains('=', StringComparison.Ordinal)
                    && await survivor.ReadAsync<int>("/runs/Waiting") + await survivor.ReadAsync<int>("/runs/Running") == 0;
            },
            Limit,
            interval: TimeSpan.FromMilliseconds(500));

        Dictionary<Guid, string> outcomes = await ReadOutcomesAsync();
        Assert.Equal([$"{Items}={sent}+{failing}+{Hanging}", .. Enumerable.Repeat("sent", sent)], outcomes[large].Split(' '));
        Assert.Equal(("0=0+0+0", "3=3+0+0 sent sent sent", "1=0+0+0"), (outcomes[empty], outcomes[quick], outcomes[late]));

        Task<Dictionary<Guid, string>> ReadOutcomesAsync() => survivor.ReadAsync<Dictionary<Guid, string>>("/outcomes");

        Task WaitForAsync(Func<Batch, bool> condition) =>
            Poll.UntilAsync("progress", async () => condition(await survivor.ReadAsync<Batch>($"/batches/{large}")), Limit);
    }

    private static async Task PostAsync(Replica replica, string path) => Assert.NotNull(await replica.TryAsync(HttpMethod.Post, path));
}
