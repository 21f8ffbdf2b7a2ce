using Catga.Integration.Tests.Applications.Users;
using Catga.Service;

namespace Catga.Integration.Tests.Service.Startup;

/// <summary>Only <see cref="IIdentified"/> gives a command an ID. The name of a member means nothing.</summary>
public sealed class UnusedMessageIdTests : ApplicationTest
{
    [Fact]
    public async Task A_command_can_have_a_member_named_MessageId_without_a_warning()
    {
        await StartAsync<Office>(CreateBuilder().WithDatabase().Build());

        Assert.Equal(0, Logged("Warning", nameof(DeleteChatMessage)));
    }

    internal sealed record DeleteChatMessage(Guid MessageId) : ICommand<Guid>;

    internal sealed class DeleteHandler : Tickets<DeleteChatMessage>;
}
