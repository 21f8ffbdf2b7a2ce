using Catga.Startup;

namespace Catga.Dispatch;

/// <summary>Finds the requests and streams that have validation rules, but no behavior that applies them.</summary>
internal sealed class MissingValidationCheck(RouteCatalog catalog)
{
    private const string OptOut = "[NotValidated] to their handlers if other code validates them.";

    internal void Run(StartupReport report)
    {
        ValidationAttributeScanner annotations = new();
        HandlerRoute[] annotated = [.. FindRoutes().Where(route =>
            !Array.Exists(catalog.BehaviorsOf(route), MayCheckAnnotations) && annotations.AreIn(route.MessageType))];
        Warn(
            report, WarningCode.MissingValidated, annotated.Where(route => !route.IsStream),
            "validates the data annotations of these requests",
            "Add [Validated] to their handlers, or [NotValidated] if other code validates them.");
        Warn(
            report, WarningCode.StreamNotValidated, annotated.Where(route => route.IsStream),
            "validates the data annotations of these streams",
            $"Add [assembly: ValidatedStream] from the Catga.Behaviors package, or add {OptOut}");

        HashSet<Type> validated = [.. catalog.Services.Select(service => service.ServiceType).Where(IsValidator)
            .SelectMany(validator => validator.GenericTypeArguments)];
        HandlerRoute[] fluent = [.. catalog.Routes.OfType<HandlerRoute>()
            .Where(route => validated.Contains(route.MessageType) && LacksValidators(route, declaredOnly: false))];
        Warn(
            report, WarningCode.MissingFluentValidated, fluent.Where(route => !route.IsStream),
            "runs the FluentValidation validators of these requests",
            $"Add [assembly: FluentValidated] from the Catga.FluentValidation package, or add {OptOut}");
        Warn(
            report, WarningCode.StreamNotValidated, fluent.Where(route => route.IsStream),
            "runs the FluentValidation validators of these streams",
            $"Add [assembly: FluentValidatedStream] from the Catga.FluentValidation package, or add {OptOut}");
    }

    /// <summary>Whether neither the handler nor a behavior would run the validators of a request.</summary>
    internal bool LacksValidators(HandlerRoute route, bool declaredOnly) => NeedsValidation(route)
        && !catalog.HandlersOf(route).Concat(catalog.BehaviorsOf(route, declaredOnly)).Any(MayRunValidators);

    private static void Warn(
        StartupReport report, WarningCode code, IEnumerable<HandlerRoute> routes, string omission, string remedy)
    {
        if (routes.Select(route => TypeNames.Of(route.MessageType)).ToArray() is [_, ..] names)
            report.Add(code, $"No behavior {omission}: {StartupReport.List(names)}. {remedy}");
    }

    internal static bool IsValidator(Type type) => type is { Namespace: "FluentValidation", Name: "IValidator`1" };

    // A part of the name is the only way to detect a custom behavior.
    private static bool MayValidate(ChainPart part) => part.Type.Name.Contains("Valid", StringComparison.Ordinal);

    private static bool MayCheckAnnotations(BehaviorPart part) =>
        MayValidate(part) && part.Type.Name != "FluentValidatedStreamBehavior`2";

    private static bool MayRunValidators(ChainPart part) =>
        part.Needs.SelectMany(need => need.GenericTypeArguments.Append(need)).Any(IsValidator)
        || (part is BehaviorPart { Type.Namespace: not "Catga.Behaviors" } && MayValidate(part));

    private IEnumerable<HandlerRoute> FindRoutes() => catalog.Routes.OfType<HandlerRoute>().Where(NeedsValidation);

    private bool NeedsValidation(HandlerRoute route) => !route.IsInternal
        && !catalog.HandlersOf(route).First().Type.IsDefined(typeof(NotValidatedAttribute), inherit: false);
}
