namespace Catga;

/// <summary>
/// Declares how a custom result type reports failure. Catga treats a handler that responds with such a failure as if it
/// had returned the <see cref="CatgaError"/>, but the caller receives the response unchanged.
/// </summary>
/// <remarks>
/// Catga recognizes ErrorOr, Ardalis.Result, FluentResults, OneOf and CSharpFunctionalExtensions types without this
/// interface. Your <c>OneOf</c> cases and your FluentResults or CSharpFunctionalExtensions errors can also implement
/// it. On success, a mapped endpoint returns the type's <c>Value</c> property, if it has one.
/// </remarks>
public interface IResultType
{
    /// <summary>Describes the failure.</summary>
    /// <returns>The error; null for a success.</returns>
    CatgaError? ToError();
}
