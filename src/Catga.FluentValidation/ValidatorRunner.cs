using FluentValidation;
using FluentValidation.Results;

namespace Catga.FluentValidation;

/// <summary>Runs the validators of a request, and converts their failures to one error.</summary>
internal static class ValidatorRunner
{
    /// <summary>Returns null if the request is valid.</summary>
    internal static async ValueTask<CatgaError?> RunAsync<TRequest>(
        IValidator<TRequest>[] validators, TRequest request, CancellationToken cancellationToken)
    {
        List<ValidationFailure> failures = [];
        foreach (IValidator<TRequest> validator in
            validators.TakeWhile(_ => failures.Count <= FailureLimit.MaxFailures))
            failures.AddRange(await FailureLimit.RunAsync(validator, request, cancellationToken).ConfigureAwait(false));
        if (failures.Count == 0)
            return null;

        CatgaError refusal = CatgaError.Invalid(DetailsOf(failures));
        return failures.Count > FailureLimit.MaxFailures
            ? refusal with
                { Message = $"{refusal.Message} Only the first {FailureLimit.MaxFailures} errors are listed." }
            : refusal;
    }

    private static Dictionary<string, IReadOnlyList<string>> DetailsOf(List<ValidationFailure> failures) => failures
        .Take(FailureLimit.MaxFailures)
        .GroupBy(failure => failure.PropertyName ?? "", failure => failure.ErrorMessage, StringComparer.Ordinal)
        .ToDictionary(field => field.Key, IReadOnlyList<string> (field) => [.. field], StringComparer.Ordinal);
}
