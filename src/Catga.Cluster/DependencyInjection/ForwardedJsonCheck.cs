using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.ResultTypes;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports the commands that a follower cannot forward in a trimmed or native program.</summary>
internal sealed class ForwardedJsonCheck(RouteCatalog catalog, IOptions<MessageSerializerOptions> options)
    : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (JsonSerializer.IsReflectionEnabledByDefault)
            return default;

        // Using the application's own options would make them read-only.
        JsonSerializerOptions json = new(options.Value.Json);
        Type[] types =
        [
            .. catalog.Routes.OfType<HandlerRoute>().Where(route => !route.IsInternal && catalog.IsForwarded(route))
                .SelectMany(route => route.HandlerService.GenericTypeArguments),
        ];
        if (types.Where(type => !HasMetadata(type, json)).ToArray() is [_, ..] unlisted)
        {
            report.Add(
                WarningCode.ForwardingNeedsReflection,
                "A follower cannot forward the commands that use these types, because the JSON options have no "
                + $"metadata for them: {StartupReport.List(unlisted.Select(TypeNames.Of))}. Add them to a "
                + "JsonSerializerContext in MessageSerializerOptions.Json.TypeInfoResolverChain.");
        }

        if (types.Where(type => NeedsReflection(type) && !json.Converters.Any(each => IsOwnConverter(each, type)))
            .ToArray() is [_, ..] results)
        {
            report.Add(
                WarningCode.ForwardingNeedsReflection,
                "A follower cannot receive these responses without reflection for JSON, so their commands can fail "
                + $"or have an unknown outcome: {StartupReport.List(results.Select(TypeNames.Of))}. Return a "
                + "CatgaError, an ErrorOr or your own IResultType instead, or add a JsonConverter.");
        }

        return default;
    }

    private static bool NeedsReflection(Type type) =>
        ResultType.Of(type) is ArdalisResult or FluentResult or (OneOfResult and not UnionResult);

    private static bool IsOwnConverter(JsonConverter converter, Type type) =>
        converter is not OneOfConverter && converter.CanConvert(type);

    private static bool HasMetadata(Type type, JsonSerializerOptions json)
    {
        try
        {
            return json.TryGetTypeInfo(type, out _);
        }
        catch (Exception)
        {
            return true; // The type is listed, and the first command reports what is wrong with it.
        }
    }
}
