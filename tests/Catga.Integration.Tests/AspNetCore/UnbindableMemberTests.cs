using Catga.AspNetCore;

namespace Catga.Integration.Tests.AspNetCore;

/// <summary>No request could have a value for this member, so mapping its command throws.</summary>
public sealed class UnbindableMemberTests : ApplicationTest
{
    [Fact]
    public void Mapping_a_command_with_a_member_that_cannot_be_bound_throws()
    {
        WebApplicationBuilder builder = CreateBuilder();
        builder.Services.AddCatga();
        WebApplication app = builder.Build();
        Assert.Matches("^CATGA1900: .*Key", Assert.Throws<InvalidOperationException>(() => app.MapPost<Sort>("/sort")).Message);
    }

    internal sealed record Sort(IComparable Key) : ICommand<string>;

    internal sealed class Handler : IRequestHandler<Sort, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Sort request, CancellationToken cancellationToken) =>
            new("done");
    }
}
