using System.ComponentModel.DataAnnotations;
using Catga.Behaviors;
using Catga.FluentValidation;
using FluentValidation;
using Microsoft.AspNetCore.Http;

namespace Catga.AspNetCore.Tests.Memory;

// The requests of LargeBodyHeapLimitTests.

internal sealed record Line([Range(1, 100)] int Q, Line? Next = null);

internal sealed record Import(
    int Id, List<Line>? Lines, List<int>? Numbers, string? Text, Dictionary<string, Line>? ByName) : ICommand;

internal sealed record ImportLines(int Id, List<Line> Lines) : ICommand;

internal sealed record ImportNumbers(int Id, List<int> Numbers) : ICommand;

internal sealed record ImportForm(int Id, IFormFile? File, string? Text, int[]? Numbers, Color[]? Colors) : ICommand;

[Validated, FluentValidated]
internal sealed class ImportHandler :
    IRequestHandler<Import>, IRequestHandler<ImportLines>, IRequestHandler<ImportNumbers>, IRequestHandler<ImportForm>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Import request, CancellationToken cancellationToken) =>
        new(Unit.Value);

    public ValueTask<CatgaResult<Unit>> HandleAsync(ImportLines request, CancellationToken cancellationToken) =>
        new(Unit.Value);

    public ValueTask<CatgaResult<Unit>> HandleAsync(ImportNumbers request, CancellationToken cancellationToken) =>
        new(Unit.Value);

    public ValueTask<CatgaResult<Unit>> HandleAsync(ImportForm request, CancellationToken cancellationToken) =>
        new(Unit.Value);
}

internal sealed class NumbersValidator : AbstractValidator<ImportNumbers>
{
    public NumbersValidator() => RuleForEach(request => request.Numbers).GreaterThan(0);
}
