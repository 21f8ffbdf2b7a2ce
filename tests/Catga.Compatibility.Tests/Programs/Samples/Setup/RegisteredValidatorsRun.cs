// The start names a validator that neither a behavior nor the handler takes.
// Uses: Logins
using FluentValidation;

WebApplicationBuilder builder = CreateBuilder().WithDatabase();
builder.Services.AddScoped<IValidator<Ping>, InlineValidator<Ping>>().AddScoped<IValidator<Checked>, InlineValidator<Checked>>();
await StartAsync<Office>(builder.Build());
Assert.Equal(1, Logged("Warning", "requests: Ping.", "FluentValidated"));

record Checked : ICommand<bool>;

class CheckedHandler(IEnumerable<IValidator<Checked>> validators) : IRequestHandler<Checked, bool>
{
    public ValueTask<CatgaResult<bool>> HandleAsync(Checked request, CancellationToken cancellationToken) =>
        new(validators.All(validator => validator.Validate(request).IsValid));
}

record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
