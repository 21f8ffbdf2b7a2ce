using System.Reflection;
using System.Security.Claims;
using System.Text.Json.Serialization;
using Catga.Inbox;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads a member with <see cref="FromUserClaimAttribute"/> from the authenticated user.</summary>
internal sealed class UserClaimSource(RequestMember member, string? claimType)
    : MemberSource(member, ValueLocation.Server, member.JsonName)
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly TextValueParser _parser = TextValueParser.Of(member.Type) ?? throw new InvalidOperationException(
        $"{SourceFinder.Describe(member)} has [FromUserClaim], but {member.Type.Name} cannot be parsed from a string. "
        + "Use a string, or implement IParsable<T>.");

    /// <summary>Lists the names of the members that have the attribute, including base constructors.</summary>
    internal static IEnumerable<string> ListClaimMembers(Type? type) => type is null
        ? []
        : type.GetProperties(Instance).Where(IsMarked).Select(property => property.Name)
            .Concat(type.GetConstructors(Instance).SelectMany(constructor => constructor.GetParameters())
                .Where(IsMarked).Select(parameter => parameter.Name!))
            .Concat(ListClaimMembers(type.BaseType));

    /// <summary>Finds a member with the attribute in these types, or in the objects that they contain.</summary>
    internal static string? FindInside(IEnumerable<Type> types)
    {
        // A generic type can have a member of an ever larger type, so limit the search.
        const int MaxTypes = 1000;
        HashSet<Type> seen = [];
        for (Queue<Type> open = new(types); seen.Count < MaxTypes && open.TryDequeue(out Type? type);)
        {
            if (!seen.Add(type))
                continue;
            if (ListClaimMembers(type).FirstOrDefault() is { } name)
                return $"{type.Name}.{name}";
            foreach (Type part in PartsOf(type))
                open.Enqueue(part);
        }

        return null;
    }

    internal override ValueTask<MemberValue> ReadAsync(RequestInput input)
    {
        ClaimsPrincipal user = input.Context.User;
        IEnumerable<Claim?> claims = claimType is null
            ? Enumerable.Repeat(UserIdentity.IdOf(user), 1)
            : UserIdentity.ClaimsOf(user)
                .Where(claim => claim.Type.Equals(claimType, StringComparison.OrdinalIgnoreCase));
        string[] texts = [.. claims.OfType<Claim>().Select(claim => claim.Value).Distinct(StringComparer.Ordinal)];
        if (texts.Length == 0 && Member.AcceptsNull)
            return new(MemberValue.Of(null));
        if (!user.Identities.Any(identity => identity.IsAuthenticated))
            throw BindingErrorFactory.Of(CatgaError.Unauthorized("The request requires an authenticated user."));
        return (_parser.IsList || texts.Length == 1) && _parser.TryRead(texts, out object? value)
            ? new(MemberValue.Of(value))
            : throw BindingErrorFactory.Of(CatgaError.Forbidden($"The user must have one valid claim for {Name}."));
    }

    private static IEnumerable<Type> PartsOf(Type type) => type.IsArray
        ? [type.GetElementType()!]
        : type.GetProperties().Where(property => property.CanWrite).Select(property => property.PropertyType)
            .Concat(type.IsAssignableTo(typeof(System.Collections.IEnumerable)) ? type.GenericTypeArguments : [])
            .Concat(type.GetCustomAttributes<JsonDerivedTypeAttribute>().Select(derived => derived.DerivedType));

    private static bool IsMarked(ICustomAttributeProvider member)
    {
        try
        {
            return member.IsDefined(typeof(FromUserClaimAttribute), inherit: false);
        }
        catch (FileNotFoundException)
        {
            // An application can run without another attribute's assembly, as long as that attribute is never read.
            return false;
        }
    }
}
