using System.IO.Pipelines;
using System.Reflection;
using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.AspNetCore.Http.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Finds the members of an enqueued command whose values exist only during the HTTP request.</summary>
internal sealed class RequestScopedMemberCheck(Type command, IServiceProvider services)
{
    // A generic type can contain ever larger versions of itself, so limit the depth.
    private const int MaxDepth = 5;

    private const string FileRemedy =
        "Save the upload in a custom endpoint, and enqueue a command that contains its location.";

    private const string ValueRemedy = "Remove the member, and put the values that the handler needs in the command.";

    private static readonly Type[] Uploads =
        [typeof(IFormFile), typeof(IFormFileCollection), typeof(IFormCollection), typeof(Stream), typeof(PipeReader)];

    private static readonly Type[] RequestObjects =
        [typeof(HttpContext), typeof(HttpRequest), typeof(HttpResponse), typeof(CancellationToken)];

    private readonly JsonSerializerOptions _json =
        services.GetRequiredService<IOptions<MessageSerializerOptions>>().Value.Json;

    /// <summary>Warns about each member that makes a request fail if it has a value.</summary>
    /// <param name="binder">The binder of the command.</param>
    /// <param name="isCompletedLater">Whether the application can replace values after the binding.</param>
    /// <exception cref="InvalidOperationException">Every request gives such a member a value.</exception>
    internal void Check(RequestBinder binder, bool isCompletedLater)
    {
        foreach (JsonPropertyInfo property in WrittenMembersOf(ContractOf(command)))
        {
            string name = (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;
            MemberSource? source = (binder as MemberBinder)?.Sources
                .FirstOrDefault(each => each.Member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
            Type? found = FindIn(property.PropertyType, level: 0, seen: []);
            bool isService = source?.Member.Attributes
                .Any(attribute => attribute is IFromServiceMetadata or FromKeyedServicesAttribute) == true;
            if (found is null && !isService)
                continue;

            string cause = $"{TypeNames.Of(command)}.{name} holds a value of type "
                + $"{(found ?? property.PropertyType).Name}, which cannot be stored with a background command";
            string remedy = Uploads.Contains(found) ? FileRemedy : ValueRemedy;
            if (!isCompletedLater && property.ShouldSerialize is null && found == property.PropertyType
                && HasValueInEveryRequest(source))
            {
                throw new InvalidOperationException($"{cause}, so every request would fail. {remedy}");
            }

            services.GetService<RuntimeWarnings>()?.Warn(
                WarningCode.UnstorableMember, $"{cause}. Requests fail unless the member is empty. {remedy}");
        }
    }

    // A form can be missing, but the body and the objects of the request cannot.
    private static bool HasValueInEveryRequest(MemberSource? source) =>
        source is { IsRequired: true } or DelegateSource { Location: not ValueLocation.Form };

    private static IEnumerable<JsonPropertyInfo> WrittenMembersOf(JsonTypeInfo? contract) =>
        contract?.Properties.Where(property => property is { Get: not null, CustomConverter: null }) ?? [];

    private Type? FindIn(Type type, int level, HashSet<Type> seen)
    {
        // The handler check reports a ClaimsPrincipal, so skip it here.
        if (level > MaxDepth || !seen.Add(type) || type == typeof(ClaimsPrincipal)
            || _json.Converters.Any(converter => converter.CanConvert(type)))
        {
            return null;
        }

        if (Uploads.Contains(type) || RequestObjects.Contains(type))
            return type;

        JsonTypeInfo? contract = ContractOf(type);
        return (contract?.ElementType is { } item ? [item] : WrittenMembersOf(contract).Select(TypeOf))
            .Select(inner => FindIn(inner, level + 1, seen))
            .FirstOrDefault(found => found is not null);

        static Type TypeOf(JsonPropertyInfo property) => property.PropertyType;
    }

    // The resolver applies the application's converters and modifiers, and does not lock the options.
    private JsonTypeInfo? ContractOf(Type type)
    {
        try
        {
            return _json.TypeInfoResolver?.GetTypeInfo(type, _json);
        }
        catch (Exception failure)
            when (failure is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            // The serializer reports such a type when a command contains a value of it.
            return null;
        }
    }
}
