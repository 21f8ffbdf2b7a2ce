using System.Security.Claims;
using Catga.Integration.Tests.Applications.Users;
using Catga.Jobs;
using Catga.Service;

namespace Catga.Integration.Tests.Service.Startup;

/// <summary>Each feature nests classes with the same names, so the warnings include the outer class.</summary>
public sealed class NestedClassNameTests : ApplicationTest
{
    [Fact]
    public async Task A_warning_about_a_nested_class_names_the_outer_class()
    {
        WebApplicationBuilder builder = CreateBuilder().WithDatabase();
        await StartAsync<Office>(builder.BuildWithLogins());

        Assert.Equal(1, Logged("Warning", "CATGA7108", "Edit.Command.User"));
    }

    internal static class Create
    {
        public record Command(string Name) : ICommand<Guid>;

        public class Handler : Tickets<Command>;
    }

    internal static class Edit
    {
        public record Command(ClaimsPrincipal User) : ICommand<Guid>;

        [Background]
        public class Handler : Tickets<Command>;
    }
}
