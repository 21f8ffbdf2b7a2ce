namespace Catga;

/// <summary>
/// Declares how a result type of the application fails. A handler that returns such a failure as its response is
/// treated like one that returns the <see cref="CatgaError"/>, but its caller gets the response unchanged.
/// </summary>
/// <remarks>
/// Catga recognizes the types of ErrorOr, Ardalis.Result, FluentResults, OneOf and CSharpFunctionalExtensions without
/// it. Your cases of a <c>OneOf</c>, and your errors in FluentResults or CSharpFunctionalExtensions, can implement it
/// too. A mapped endpoint answers a success with its property <c>Value</c>, if it has one.
/// </remarks>
public interface IResultType
{
    /// <summary>Describes the failure.</summary>
    /// <returns>The error; null for a success.</returns>
    CatgaError? ToError();
}
