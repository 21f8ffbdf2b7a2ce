using Catga.Dashboard.Tests.Endpoints;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class WatchingTheOutbox(Browser browser)
{
    [Fact]
    public async Task The_page_names_failed_messages_and_says_when_nothing_sends_the_others()
    {
        await using DashboardApplication application = await DashboardApplication.StartAsync(
            "Development",
            configure: services => services.AddSingleton<IOutboxOperations, BrokenOutbox>());
        await using BrowserWindow window = await browser.OpenAsync(new Uri(application.Http.BaseAddress!, "/catga"));
        ILocator messages = window.Page.Locator("#dead-letters td[data-label=Message] strong");

        await Expect(messages).ToHaveTextAsync(["parcel-lost.v1", "OrderPlaced"]);
        await Expect(window.Page).ToHaveTitleAsync("Nothing sends the messages of the outbox");
        await Expect(window.Page.GetByText("Call AddOutboxProcessor()")).ToBeVisibleAsync();
        Assert.Empty(window.Errors);
    }

    private sealed class BrokenOutbox : IOutboxOperations
    {
        public ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
            new(new OutboxStatus { Pending = 1, Dead = 2, HasNoSender = true });

        public ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(
            int max, CancellationToken cancellationToken = default) =>
            new([Create("shop.parcel-lost.v1"), Create("Shop.Orders.OrderPlaced")]);

        public ValueTask<CatgaResult<Unit>> ReplayAsync(
            Guid messageId, CancellationToken cancellationToken = default) => new(CatgaResult.Success());

        public ValueTask<CatgaResult<Unit>> DiscardAsync(
            Guid messageId, CancellationToken cancellationToken = default) => new(CatgaResult.Success());

        private static OutboxMessage Create(string name) =>
            new(new MessageEnvelope { Id = Guid.CreateVersion7(), Name = name, Payload = default })
            {
                CreatedAt = TimeProvider.System.GetUtcNow(),
            };
    }
}
