using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Security.Claims;
using System.Text.Json.Serialization;

namespace Catga.Startup;

/// <summary>Finds the request members that hold the user, but are lost or fail in JSON serialization.</summary>
internal static class UnserializedMemberDetector
{
    private const string Remedy = "To pass the user, use a member that has only [FromUserClaim].";

    /// <summary>Describes a member that is hidden from clients, and so from the leader and from queues too.</summary>
    internal static string? DescribeLost(Type request) =>
        Array.Find(PropertiesOf(request), member => IsIgnored(member) && IsSetByServer(member)) is { } lost
            ? Describe(request, lost)
            : null;

    /// <summary>Describes the other hidden members, which matter only if an endpoint can set them.</summary>
    /// <param name="request">The type of the request.</param>
    /// <param name="isSet">Whether the endpoint can set the member with this name.</param>
    internal static IEnumerable<string> DescribeLost(Type request, Func<string, bool> isSet) =>
        from member in PropertiesOf(request)
        where IsIgnored(member) && !IsSetByServer(member)
        where (member.CanWrite || ParametersFor(member).Any()) && isSet(member.Name)
        select Describe(request, member);

    /// <summary>Describes a member that prevents the request from being serialized.</summary>
    internal static string? DescribeUnwritable(Type request) => Array.Find(
        PropertiesOf(request),
        member => member.PropertyType == typeof(ClaimsPrincipal) && !IsIgnored(member)
            && !member.IsDefined(typeof(JsonConverterAttribute))) is { } user
        ? $"{TypeNames.Of(request)}.{user.Name} is a ClaimsPrincipal, so the request fails when it is serialized for "
            + $"the inbox, the leader or a queue. {Remedy} If the request stays in its process, [JsonIgnore] is enough."
        : null;

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A trimmed member only gets no warning.")]
    internal static PropertyInfo[] PropertiesOf(Type request) =>
        request.GetProperties(BindingFlags.Public | BindingFlags.Instance);

    /// <summary>Whether a sender can set an ignored member. Any other one is internal state, such as a cache.</summary>
    internal static bool IsIgnoredInput(MemberInfo member) => IsIgnored(member)
        && (member is FieldInfo { IsInitOnly: false }
                or PropertyInfo { SetMethod: { IsPrivate: false, IsFamily: false } }
            || (member is PropertyInfo property && ParametersFor(property).Any()));

    private static string Describe(Type request, PropertyInfo lost) =>
        $"{TypeNames.Of(request)}.{lost.Name} has [JsonIgnore], so it arrives empty when the request is forwarded, "
        + $"enqueued or scheduled. {Remedy} For any other value, remove [JsonIgnore], and always set the member where "
        + "you map the request.";

    private static bool IsIgnored(MemberInfo member) =>
        AttributeReader.Find<JsonIgnoreAttribute>(member) is { Condition: JsonIgnoreCondition.Always };

    internal static bool IsSetByServer(PropertyInfo member) => member.PropertyType == typeof(ClaimsPrincipal)
        || ParametersFor(member).SelectMany(parameter => parameter.CustomAttributes).Concat(member.CustomAttributes)
            .Any(attribute => attribute.AttributeType.Name is "BindNeverAttribute" or nameof(FromUserClaimAttribute));

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A trimmed member only gets no warning.")]
    private static IEnumerable<ParameterInfo> ParametersFor(PropertyInfo member) =>
        member.DeclaringType!.GetConstructors().SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => member.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));
}
