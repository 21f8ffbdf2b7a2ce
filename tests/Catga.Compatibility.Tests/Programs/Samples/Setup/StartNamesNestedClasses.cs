// Each feature nests classes with the same names, so the warnings include the outer class.
// Uses: Logins
using FluentValidation;

WebApplicationBuilder builder = CreateBuilder().WithDatabase();
builder.Services.AddScoped<IValidator<Create.Command>, InlineValidator<Create.Command>>()
    .AddScoped<IValidator<Edit.Command>, InlineValidator<Edit.Command>>();
await StartAsync<Office>(builder.BuildWithLogins());

Assert.Equal(1, Logged("Warning", "CATGA7106", "Create.Command", "Edit.Command"));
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
