using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class OutboxPageTests(SharedBrowser browser)
{
    [Fact]
    public async Task The_page_lists_failed_messages_and_warns_when_no_process_sends_the_others()
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Development",
            configure: services => services.AddSingleton<IOutboxOperations, BrokenOutbox>());
        await using BrowserWindow window = await browser.OpenAsync(new Uri(application.Http.BaseAddress!, "/catga"));

        await Expect(window.Page).ToHaveTitleAsync("No process is sending outbox messages");
        await Expect(window.Page.GetByText("Call AddOutboxProcessor()")).ToBeVisibleAsync();
        await window.Link("2 messages dead-lettered").ClickAsync();
        await Expect(window.Items().GetByRole(AriaRole.Link)).ToHaveTextAsync(["parcel-lost.v1", "OrderPlaced"]);
        Assert.Empty(window.Errors);
    }

    [Fact]
    public async Task An_outbox_that_cannot_be_read_does_not_look_like_one_without_failures()
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Development",
            configure: services => services.AddSingleton<IOutboxOperations>(new BrokenOutbox { IsGone = true }));
        await using BrowserWindow window = await browser.OpenAsync(new Uri(application.Http.BaseAddress!, "/catga"));

        await Expect(window.Page).ToHaveTitleAsync("The outbox cannot be read");
        await Expect(window.Page.Locator("#queues [data-label=Failed]")).ToHaveTextAsync("?");
        await window.ShowAsync("outbox");
        await Expect(window.Page.Locator("#list-failure"))
            .ToHaveTextAsync("The list cannot be read. The table is gone.");
        await Expect(window.Page.GetByText("There are no failed messages.")).ToHaveCountAsync(0);
        await window.TakePicturesAsync("unreadable");
    }

    private sealed class BrokenOutbox : IOutboxOperations
    {
        public bool IsGone { get; init; }

        public ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
            Answer(new OutboxStatus { Pending = 1, Dead = 2, HasNoSender = true });

        public ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(
            int max, CancellationToken cancellationToken = default) =>
            Answer<IReadOnlyList<OutboxMessage>>([Create("shop.parcel-lost.v1"), Create("Shop.Orders.OrderPlaced")]);

        public ValueTask<CatgaResult<Unit>> ReplayAsync(
            Guid messageId, CancellationToken cancellationToken = default) => new(CatgaResult.Success());

        public ValueTask<CatgaResult<Unit>> DiscardAsync(
            Guid messageId, CancellationToken cancellationToken = default) => new(CatgaResult.Success());

        private static OutboxMessage Create(string name) =>
            new(new MessageEnvelope { Id = Guid.CreateVersion7(), Name = name, Payload = default })
            {
                CreatedAt = TimeProvider.System.GetUtcNow(),
            };

        private ValueTask<T> Answer<T>(T value) =>
            IsGone ? throw new InvalidOperationException("The table is gone.") : new(value);
    }
}
