using Catga.AspNetCore;
using Catga.Behaviors;
using Catga.Dispatch;

namespace Catga.Service.Web;

/// <summary>Runs only the validation behaviors of a command, before an endpoint enqueues it.</summary>
internal sealed class EnqueueValidation<TCommand, TResponse>
    where TCommand : IRequest<TResponse>
{
    private readonly BehaviorPart[] _behaviors;

    internal EnqueueValidation(HandlerRoute route, IServiceProvider services) => _behaviors =
    [
        .. services.GetRequiredService<RouteCatalog>().BehaviorsOf(route).Where(IsValidation)
            .Select(part => part.FindScoped(typeof(TCommand)) ?? part),
    ];

    /// <summary>Returns the response of <c>MapPost</c> for an invalid command; null if it can be enqueued.</summary>
    internal async ValueTask<IResult?> FindRejectionAsync(TCommand command, HttpContext context)
    {
        if (_behaviors.Length == 0)
            return null;

        ChainEnd end = new();
        LinkedRequestChain<TCommand, TResponse> chain = new(end, _behaviors.Select(part =>
            (IPipelineBehavior<TCommand, TResponse>)part.Resolve(context.RequestServices)));
        CatgaResult<TResponse> result = await chain.SendAsync(command, context.RequestAborted).ConfigureAwait(false);
        return end.IsReached || result.FindError(typeof(TCommand)) is null
            ? null
            : result.ToHttpResult(typeof(TCommand));
    }

    private static bool IsValidation(BehaviorPart part) =>
        part.Order == BehaviorOrder.Validation || part.Is(typeof(ValidationBehavior<,>)) || IsFluent(part);

    // This package does not reference Catga.FluentValidation.
    private static bool IsFluent(BehaviorPart part) =>
        part.Type is { Namespace: "Catga.FluentValidation", Name: "FluentValidationBehavior`2" };

    /// <summary>Takes the place of the handler. It returns an error, because it has no response to return.</summary>
    private sealed class ChainEnd : IRequestHandler<TCommand, TResponse>
    {
        internal bool IsReached { get; private set; }

        public ValueTask<CatgaResult<TResponse>> HandleAsync(TCommand request, CancellationToken cancellationToken)
        {
            IsReached = true;
            return new(new CatgaError(CatgaErrorCodes.Uninitialized, "The command is valid, and has not run yet."));
        }
    }
}
