using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Notifications;

public sealed class RemovedHandlerTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_removed_handler_does_not_run_for_that_notification(bool isRemovedFirst)
    {
        IServiceCollection services = isRemovedFirst
            ? new ServiceCollection().RemoveNotificationHandler<MemberJoined, MemberMailer>().AddCatga()
            : new ServiceCollection().AddCatga().RemoveNotificationHandler<MemberJoined, MemberMailer>();

        Assert.Equal(["count", "goodbye"], await PublishAsync(services));
    }

    [Fact]
    public async Task A_removed_handler_does_not_run_through_its_interface()
    {
        IServiceCollection services = new ServiceCollection().AddCatga()
            .AddSingleton<INotificationHandler<MemberJoined>, MemberMailer>()
            .RemoveNotificationHandler<MemberJoined, MemberMailer>();

        Assert.Equal(["count", "goodbye"], await PublishAsync(services));
    }

    private static async Task<List<string>> PublishAsync(IServiceCollection services)
    {
        List<string> calls = [];
        await using ServiceProvider root = services.BuildServiceProvider();
        await root.GetRequiredService<IPublisher>().PublishAsync(new MemberJoined(calls));
        await root.GetRequiredService<IPublisher>().PublishAsync(new MemberLeft(calls));
        return calls;
    }

    internal sealed record MemberJoined(List<string> Calls) : INotification;

    internal sealed record MemberLeft(List<string> Calls) : INotification;

    internal sealed class MemberCounter : INotificationHandler<MemberJoined>
    {
        public async ValueTask HandleAsync(MemberJoined notification, CancellationToken cancellationToken) => notification.Calls.Add("count");
    }

    internal sealed class MemberMailer : INotificationHandler<MemberJoined>, INotificationHandler<MemberLeft>
    {
        public async ValueTask HandleAsync(MemberJoined notification, CancellationToken cancellationToken) => notification.Calls.Add("welcome");

        public async ValueTask HandleAsync(MemberLeft notification, CancellationToken cancellationToken) => notification.Calls.Add("goodbye");
    }
}
