// Each feature nests classes with the same names, so the warnings include the outer class.
// Uses: Logins
WebApplicationBuilder builder = CreateBuilder().WithDatabase();
await StartAsync<Office>(builder.BuildWithLogins());

Assert.Equal(1, Logged("Warning", "CATGA7104", ": Create.Command."));
Assert.Equal(1, Logged("Warning", "CATGA7108", "Edit.Command.User"));

static class Create
{
    public record Command(Guid MessageId) : ICommand<Guid>;

    public class Handler : Tickets<Command>;
}

static class Edit
{
    public record Command(ClaimsPrincipal User) : ICommand<Guid>;

    [Background]
    public class Handler : Tickets<Command>;
}
