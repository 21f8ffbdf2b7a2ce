using Catga.Dispatch;
using Microsoft.Extensions.Validation;

namespace Catga.AspNetCore;

/// <summary>Finds the endpoints whose annotations both Catga and <c>AddValidation()</c> would check.</summary>
/// <remarks>That filter runs first, so it would reject a repeated command that has a recorded reply.</remarks>
internal static class RepeatedValidation
{
    internal static bool WouldOccur(HandlerRoute route, RouteCatalog catalog, IServiceProvider services) =>
        services.GetRequiredService<IOptions<ValidationOptions>>().Value.Resolvers is [_, ..] resolvers
        && resolvers.All(ChecksOnlyAnnotations)
        && Array.Exists(catalog.BehaviorsOf(route), part => part.Is("Catga.Behaviors.ValidationBehavior`2"));

    // .NET generates its resolvers into the application. Any other can have rules that Catga does not know.
    private static bool ChecksOnlyAnnotations(IValidatableInfoResolver resolver) =>
        resolver.GetType().Namespace is "Microsoft.Extensions.Validation.Generated";
}
