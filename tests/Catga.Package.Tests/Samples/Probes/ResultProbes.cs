using System.Runtime.CompilerServices;
using Catga;
using Catga.Cluster;
using Catga.Store;
using ErrorOr;
using OneOf;
using OneOf.Types;
using Error = ErrorOr.Error;

[assembly: RecognizeResultType]

namespace Probes;

internal static class ResultProbes
{
    public static async Task RunAsync(ProbeRunner runner)
    {
        await runner.WriteAsync("a forwarded ErrorOr success", key => new Reserve(key, Fails: false));
        await runner.WriteAsync("a forwarded ErrorOr failure", key => new Reserve(key, Fails: true));
        await runner.RunAsync("the content of a forwarded ErrorOr", async (node, key) =>
        {
            IMediator mediator = node.GetRequiredService<IMediator>();
            ErrorOr<int> success = (await mediator.SendAsync(new Reserve(key, Fails: false))).GetValueOrThrow();
            ErrorOr<int> failure = (await mediator.SendAsync(new Reserve(key, Fails: true))).GetValueOrThrow();
            return $"{success.Value}, {failure.FirstError.Code} {failure.FirstError.Type}";
        });
        await runner.WriteAsync("a forwarded custom failure", key => new Book(key));
        await runner.WriteAsync("a forwarded failure in a struct", key => new Rent(key));
        await runner.WriteAsync("a forwarded failure in a union", key => new Lend(key));

        // These types are not in the JSON context, which would keep their members for another reason.
        await FindErrorAsync(runner, "ErrorOr", new GetErrorOr());
        await FindErrorAsync(runner, "Ardalis.Result", new GetArdalis());
        await FindErrorAsync(runner, "FluentResults", new GetFluent());
        await FindErrorAsync(runner, "OneOf", new GetOneOf());
        await FindErrorAsync(runner, "CSharpFunctionalExtensions", new GetFunctional());
        await FindErrorAsync(runner, "a nested union", new GetNested());
        await FindErrorAsync(runner, "a nullable union", new GetNullable());
        await FindErrorAsync(runner, "a handwritten union", new GetHandwritten());
    }

    private static Task FindErrorAsync<T>(ProbeRunner runner, string library, IRequest<T> request) => runner.RunAsync(
        $"a failure of {library}",
        async (node, _) => (await node.GetRequiredService<IMediator>().SendAsync(request)).FindError() is { } error
            ? $"{error.Code} '{error.Message}'"
            : "success");
}

internal sealed record Reserve(string Key, bool Fails) : ICommand<ErrorOr<int>>;

internal sealed record Book(string Key) : ICommand<Booking>;

internal sealed record Booking(string? Problem) : IResultType
{
    public CatgaError? ToError() => Problem is null ? null : CatgaError.Conflict(Problem);
}

internal sealed record Rent(string Key) : ICommand<Rental>;

internal readonly record struct Rental(bool IsFree) : IResultType
{
    public CatgaError? ToError() => IsFree ? null : CatgaError.Conflict("The car is taken.");
}

internal sealed record Lend(string Key) : ICommand<Loan>;

internal union Loan(int, CatgaError);

[ForwardToLeader]
[Transactional]
internal sealed class ReserveHandler(IStoreTransaction store)
    : IRequestHandler<Reserve, ErrorOr<int>>, IRequestHandler<Book, Booking>, IRequestHandler<Rent, Rental>,
      IRequestHandler<Lend, Loan>
{
    public ValueTask<CatgaResult<Loan>> HandleAsync(Lend request, CancellationToken cancellationToken)
    {
        store.Put(request.Key, 1);
        return new(new Loan(CatgaError.Conflict("The book is taken.")));
    }

    public ValueTask<CatgaResult<Rental>> HandleAsync(Rent request, CancellationToken cancellationToken)
    {
        store.Put(request.Key, 1);
        return new(new Rental(IsFree: false));
    }

    public ValueTask<CatgaResult<ErrorOr<int>>> HandleAsync(Reserve request, CancellationToken cancellationToken)
    {
        store.Put(request.Key, 1);
        return new(request.Fails ? (ErrorOr<int>)Error.Conflict("seat.taken", "The seat is taken.", new() { ["seat"] = "A1" }) : (ErrorOr<int>)42);
    }

    public ValueTask<CatgaResult<Booking>> HandleAsync(Book request, CancellationToken cancellationToken)
    {
        store.Put(request.Key, 1);
        return new(new Booking("The room is taken."));
    }
}

internal sealed record GetErrorOr : IQuery<ErrorOr<Guid>>;

internal sealed record GetArdalis : IQuery<Ardalis.Result.Result<int>>;

internal sealed record GetFluent : IQuery<FluentResults.Result<int>>;

internal sealed record GetOneOf : IQuery<OneOf<int, Error<string>>>;

internal sealed record GetFunctional : IQuery<CSharpFunctionalExtensions.Result<int, Shortage>>;

internal sealed record Shortage(string Message);

internal sealed class SoldOut() : FluentResults.Error("Sold out.");

internal sealed class FailingHandler
    : IRequestHandler<GetErrorOr, ErrorOr<Guid>>,
      IRequestHandler<GetArdalis, Ardalis.Result.Result<int>>,
      IRequestHandler<GetFluent, FluentResults.Result<int>>,
      IRequestHandler<GetOneOf, OneOf<int, Error<string>>>,
      IRequestHandler<GetFunctional, CSharpFunctionalExtensions.Result<int, Shortage>>
{
    public ValueTask<CatgaResult<ErrorOr<Guid>>> HandleAsync(GetErrorOr request, CancellationToken cancellationToken) =>
        new((ErrorOr<Guid>)Error.NotFound(description: "No seat."));

    public ValueTask<CatgaResult<Ardalis.Result.Result<int>>> HandleAsync(
        GetArdalis request, CancellationToken cancellationToken) =>
        new(Ardalis.Result.Result<int>.Invalid(new Ardalis.Result.ValidationError("Seat", "Too far.")));

    public ValueTask<CatgaResult<FluentResults.Result<int>>> HandleAsync(
        GetFluent request, CancellationToken cancellationToken) => new(FluentResults.Result.Fail<int>(new SoldOut()));

    public ValueTask<CatgaResult<OneOf<int, Error<string>>>> HandleAsync(
        GetOneOf request, CancellationToken cancellationToken) =>
        new((OneOf<int, Error<string>>)new Error<string>("Closed."));

    public ValueTask<CatgaResult<CSharpFunctionalExtensions.Result<int, Shortage>>> HandleAsync(
        GetFunctional request, CancellationToken cancellationToken) =>
        new(CSharpFunctionalExtensions.Result.Failure<int, Shortage>(new Shortage("No tea.")));
}

internal union Problem(Shortage, CatgaError);

internal union Outcome(int, Problem);

internal union Answer(Guid, CatgaError);

[Union]
internal readonly struct Handwritten
{
    public Handwritten(int number) => Value = number;

    public Handwritten(CatgaError error) => Value = error;

    public object? Value { get; }
}

internal sealed record GetNested : IQuery<Outcome>;

internal sealed record GetNullable : IQuery<Answer?>;

internal sealed record GetHandwritten : IQuery<Handwritten>;

internal sealed class UnionHandler
    : IRequestHandler<GetNested, Outcome>, IRequestHandler<GetNullable, Answer?>, IRequestHandler<GetHandwritten, Handwritten>
{
    private static readonly CatgaError Taken = CatgaError.Conflict("Taken.");

    public ValueTask<CatgaResult<Outcome>> HandleAsync(GetNested request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success(new Outcome(new Problem(Taken))));

    public ValueTask<CatgaResult<Answer?>> HandleAsync(GetNullable request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success<Answer?>(new Answer(Taken)));

    public ValueTask<CatgaResult<Handwritten>> HandleAsync(GetHandwritten request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success(new Handwritten(Taken)));
}
