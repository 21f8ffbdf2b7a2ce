using Catga.AspNetCore;
using Catga.Behaviors;
using Catga.Dispatch;
using Catga.Startup;

namespace Catga.Service.Web;

/// <summary>Runs only the validation behaviors of a command, before an endpoint enqueues it.</summary>
internal sealed class EnqueueValidation<TCommand, TResponse>
    where TCommand : IRequest<TResponse>
{
    private readonly BehaviorPart[] _behaviors;

    /// <summary>Finds the behaviors, and warns if the application has not chosen whether they run.</summary>
    internal EnqueueValidation(HandlerRoute route, IServiceProvider services)
    {
        BehaviorPart[] behaviors =
            Array.FindAll(services.GetRequiredService<RouteCatalog>().BehaviorsOf(route), IsValidation);
        bool? chosen = services.GetRequiredService<IOptions<CatgaHttpOptions>>().Value.ValidatesBeforeEnqueue;
        _behaviors = chosen == true ? behaviors : [];
        if (chosen is null && new WarningFilter(services).Allows(WarningCode.EnqueuedWithoutValidation)
            && Array.Exists(behaviors, part => HasRules(part, services)))
        {
            services.GetRequiredService<RuntimeWarnings>().Warn(
                WarningCode.EnqueuedWithoutValidation,
                $"MapBackground accepts an invalid {TypeNames.Of(typeof(TCommand))} with 202, and its run is then "
                + "dead-lettered. To reject it with 400, set Catga:Http:ValidatesBeforeEnqueue to true. To validate it "
                + "only when it runs, set the option to false.");
        }
    }

    /// <summary>Returns the response of <c>MapPost</c> for an invalid command; null if it can be enqueued.</summary>
    internal async ValueTask<IResult?> FindRejectionAsync(TCommand command, HttpContext context)
    {
        if (_behaviors.Length == 0)
            return null;

        ChainEnd end = new();
        LinkedRequestChain<TCommand, TResponse> chain = new(end, _behaviors.Select(part =>
            (IPipelineBehavior<TCommand, TResponse>)context.RequestServices.GetRequiredService(part.Type)));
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

    // The built-in behaviors are usually in the chain of every command. The one for FluentValidation needs a list of
    // validators.
    private static bool HasRules(BehaviorPart part, IServiceProvider services) =>
        part.Is(typeof(ValidationBehavior<,>))
            ? new ValidationAttributeScanner().AreIn(typeof(TCommand))
            : !IsFluent(part) || part.Needs.SelectMany(list => list.GenericTypeArguments)
                .Any(validator => services.GetService<IServiceProviderIsService>()?.IsService(validator) != false);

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
