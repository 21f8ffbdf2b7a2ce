using Catga.Inbox;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;

namespace Catga.Cluster.Tests.Store;

public sealed class InboxCallerPropagationTests
{
    [Fact]
    public void The_caller_of_a_forwarded_command_is_also_the_caller_of_the_commands_that_its_handler_sends()
    {
        IInboxCaller own = Substitute.For<IInboxCaller>();
        own.Name.Returns("own");
        using TestStore store = new(more: services => services.AddSingleton(own));
        InboxKey key = new("shop.sell", Guid.NewGuid());
        CommandScope commands = store.Get<CommandScope>();
        IInboxKeys keys = store.Get<IInboxKeys>();
        CommandContext arrived =
            new() { CommandId = key.MessageId, Timeout = TimeSpan.FromSeconds(1), Caller = "ann" };

        string? before = keys.Complete(key, "body").Caller;
        commands.Running = new(arrived, typeof(Sell), leadership: null);
        string? within = keys.Complete(key, "body").Caller;
        string? further = CommandContext.Of(
            new Sell("tea"), arrived.Timeout, store.Get<CommandCallerResolver>(), TimeProvider.System).Caller;

        Assert.Equal(("own", "ann", "ann"), (before, within, further));
    }
}
