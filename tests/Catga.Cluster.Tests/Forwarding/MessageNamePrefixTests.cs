using Catga.Cluster.Forwarding;

namespace Catga.Cluster.Tests.Forwarding;

public sealed class MessageNamePrefixTests
{
    [Theory]
    [InlineData("owner:fenced:whole:unlock")]
    [InlineData("owner:fenced:unlock")]
    [InlineData("owner:unlock")]
    [InlineData("unlock")]
    public void The_prefixes_of_the_previous_release_are_removed(string sent)
    {
        ForwardedCommand command = new() { Message = sent, Owner = "lock", Fence = new("task", "key", 1) };

        Assert.Equal("unlock", command.AsReceived().Message);
    }
}
