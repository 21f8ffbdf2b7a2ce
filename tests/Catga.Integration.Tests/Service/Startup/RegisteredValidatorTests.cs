using Catga.Integration.Tests.Applications.Users;
using Catga.Service;
using FluentValidation;

namespace Catga.Integration.Tests.Service.Startup;

/// <summary>The service runs a validator that neither a behavior nor the handler takes, whatever their names are.</summary>
public sealed class RegisteredValidatorTests : ApplicationTest
{
    [Fact]
    public async Task A_registered_validator_runs_unless_the_application_injects_it()
    {
        WebApplicationBuilder builder = CreateBuilder().WithDatabase();
        AddValidators(builder.Services.AddPipelineBehavior(typeof(TenantValidationBehavior<,>)));
        WebApplication app = builder.Build();
        await StartAsync<Office>(app);

        CatgaError? refusal = (await InScopeAsync(app, async (ISender sender) => await sender.SendAsync(new Ping("")))).Error;
        Assert.Equal((CatgaErrorCodes.Invalid, "'Text' must not be empty."), (refusal?.Code, refusal?.Details?["Text"].Single()));
        Assert.True((await InScopeAsync(app, async (ISender sender) => await sender.SendAsync(new Ping("a")))).IsSuccess);
        Assert.True((await InScopeAsync(app, async (ISender sender) => await sender.SendAsync(new Unchecked("")))).IsSuccess);
        Assert.False((await InScopeAsync(app, async (ISender sender) => await sender.SendAsync(new Checked("")))).Value);
        Assert.Equal(CatgaErrorCodes.Invalid, (await InScopeAsync(app, async (ISender sender) => await sender.SendAsync(new Other("")))).Error?.Code);

        static void AddValidators(IServiceCollection services) => services
            .AddScoped<IValidator<Ping>, TextValidator<Ping>>()
            .AddScoped<IValidator<Other>, TextValidator<Other>>()
            .AddScoped<IValidator<Checked>, TextValidator<Checked>>()
            .AddScoped<IValidator<Unchecked>, TextValidator<Unchecked>>();
    }

    internal abstract record Note(string Text);

    internal sealed class TextValidator<TNote> : AbstractValidator<TNote>
        where TNote : Note
    {
        public TextValidator() => RuleFor(note => note.Text).NotEmpty().MustAsync((_, _) => Task.FromResult(true));
    }

    internal sealed record Checked(string Text) : Note(Text), ICommand<bool>;

    internal sealed class CheckedHandler(IValidator<Checked> validator) : IRequestHandler<Checked, bool>
    {
        public async ValueTask<CatgaResult<bool>> HandleAsync(Checked request, CancellationToken cancellationToken) =>
            (await validator.ValidateAsync(request, cancellationToken)).IsValid;
    }

    internal sealed class TenantValidationBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
    {
        public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse> => next.InvokeAsync(request, cancellationToken);
    }

    internal sealed record Other(string Text) : Note(Text), ICommand<bool>;

    internal sealed class OtherHandler(IValidator<Ping> validator) : IRequestHandler<Other, bool>
    {
        public async ValueTask<CatgaResult<bool>> HandleAsync(Other request, CancellationToken cancellationToken) =>
            (await validator.ValidateAsync(new Ping("a"), cancellationToken)).IsValid;
    }

    internal sealed record Ping(string Text) : Note(Text), ICommand<Guid>;

    internal sealed class PingHandler : Tickets<Ping>;

    internal sealed record Unchecked(string Text) : Note(Text), ICommand<Guid>;

    [NotValidated]
    internal sealed class UncheckedHandler : Tickets<Unchecked>;
}
