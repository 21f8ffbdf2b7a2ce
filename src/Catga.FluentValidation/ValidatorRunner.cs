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

        CatgaError refusal = CatgaError.Invalid(DetailsOf(failures, typeof(TRequest)));
        return failures.Count > FailureLimit.MaxFailures
            ? refusal with
                { Message = $"{refusal.Message} Only the first {FailureLimit.MaxFailures} errors are listed." }
            : refusal;
    }

    // A rule for the whole request has no property, so the name of the request is used instead.
    private static Dictionary<string, IReadOnlyList<string>> DetailsOf(List<ValidationFailure> failures, Type request)
    {
        return failures
            .Take(FailureLimit.MaxFailures)
            .GroupBy(failure => failure.PropertyName is { Length: > 0 } name ? name : request.Name)
            .ToDictionary(
                field => field.Key, IReadOnlyList<string> (field) => [.. field.Select(each => each.ErrorMessage)]);
    }
}
