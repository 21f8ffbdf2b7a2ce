using Catga.FluentValidation;
using FluentValidation;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests.FluentValidation;

public sealed class FluentValidationTests
{
    [Fact]
    public async Task All_validators_of_a_request_run()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddCatga()
            .AddScoped<IValidator<Rename>, NameValidator>()
            .AddScoped<IValidator<Rename>, WholeValidator>()
            .BuildServiceProvider(validateScopes: true);
        ISender sender = services.GetRequiredService<ISender>();

        CatgaResult<string> refused = await sender.SendAsync(new Rename(7, ""));
        CatgaResult<string> renamed = await sender.SendAsync(new Rename(8, "Emma"));

        Assert.Equal(CatgaErrorCodes.Invalid, refused.Error?.Code);
        Assert.Equal(["A name is needed."], refused.Error!.Details!["Name"]);
        Assert.Equal(["Book 7 keeps its name."], refused.Error.Details[""]);
        Assert.Equal("Emma", renamed.Value);
    }

    [Fact]
    public async Task A_request_without_validators_reaches_its_handler()
    {
        await using ServiceProvider services = new ServiceCollection().AddCatga().BuildServiceProvider();

        CatgaResult<string> result = await services.GetRequiredService<ISender>().SendAsync(new Rename(7, ""));

        Assert.Equal("", result.Value);
    }

    public sealed record Rename(int Book, string Name) : ICommand<string>;

    [FluentValidated]
    internal sealed class RenameHandler : IRequestHandler<Rename, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Rename request, CancellationToken cancellationToken) =>
            new(request.Name);
    }

    private sealed class NameValidator : AbstractValidator<Rename>
    {
        public NameValidator() => RuleFor(request => request.Name).NotEmpty().WithMessage("A name is needed.");
    }

    private sealed class WholeValidator : AbstractValidator<Rename>
    {
        public WholeValidator() =>
            RuleFor(request => request).Must(request => request.Book != 7).WithMessage("Book 7 keeps its name.");
    }
}
