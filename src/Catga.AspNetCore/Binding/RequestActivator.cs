using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.AspNetCore.Binding;

/// <summary>Describes how a request is built: its constructor, and the members that are set afterwards.</summary>
internal sealed class RequestActivator
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly Type _type;
    private readonly ConstructorInfo? _constructor;
    private readonly int _parameters;

    internal RequestActivator(Type type, JsonSerializerOptions json)
    {
        _type = type;
        _constructor = ConstructorOf(type);
        ParameterInfo[] parameters = _constructor?.GetParameters() ?? [];
        _parameters = parameters.Length;

        MemberInfo[] declared =
        [
            .. type.GetProperties(Instance).Where(property => property.GetIndexParameters().Length == 0),
            .. type.GetFields(Instance).Where(field => !field.IsPrivate || IsIncluded(field)),
        ];
        bool requiredIsSet = _constructor?.IsDefined(typeof(SetsRequiredMembersAttribute)) is true;
        SerializedMembers serialized = new(type, json);
        Members =
        [
            .. parameters.Select(parameter => RequestMember.Of(
                parameter, declared.FirstOrDefault(member => HasName(member, parameter.Name)), serialized)),
            .. declared
                .Where(member => !Array.Exists(parameters, parameter => HasName(member, parameter.Name)))
                .DistinctBy(member => member.Name, StringComparer.Ordinal)
                .Where(member => CanBeSet(member, json))
                .Select(member => member is PropertyInfo property
                    ? RequestMember.Of(property, requiredIsSet, serialized)
                    : RequestMember.Of((FieldInfo)member, requiredIsSet, serialized)),
        ];
        IgnoredMembers =
        [
            .. declared.Where(member => LooksSettable(member) && !member.IsDefined(typeof(JsonIgnoreAttribute))
                && !Members.Any(known => HasName(member, known.Name))),
        ];
    }

    /// <summary>The public fields, and the lists without a setter, that are not among the members.</summary>
    internal IReadOnlyList<MemberInfo> IgnoredMembers { get; }

    /// <summary>The parameters of the constructor in their order, and then the other members that can be set.</summary>
    internal IReadOnlyList<RequestMember> Members { get; }

    /// <summary>Whether every member is a property that is set after the construction.</summary>
    internal bool HasNoParameters => _parameters == 0;

    /// <summary>Builds the request. A member without a value keeps its default.</summary>
    internal object Create(ReadOnlySpan<MemberValue> values)
    {
        object?[] arguments = new object?[_parameters];
        for (int index = 0; index < _parameters; index++)
            arguments[index] = values[index].IsGiven ? values[index].Value : DefaultOf(Members[index].Parameter!);

        object request = _constructor is null
            ? Activator.CreateInstance(_type)!
            : _constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        for (int index = _parameters; index < Members.Count; index++)
        {
            if (values[index].IsGiven)
                Members[index].WriteTo(request, values[index].Value);
        }

        return request;
    }

    private static ConstructorInfo? ConstructorOf(Type type)
    {
        if (type.IsAbstract)
        {
            throw new InvalidOperationException(
                $"{type.Name} is abstract, so no endpoint can create it. Map each derived type, or make {type.Name} "
                + "the only member of a request and mark that member with [FromBody].");
        }

        ConstructorInfo[] all = type.GetConstructors(Instance);
        ConstructorInfo[] open = [.. all.Where(constructor => constructor.IsPublic)];
        return Array.Find(all, constructor => constructor.IsDefined(typeof(JsonConstructorAttribute)))
            ?? (open is [var only] ? only : Array.Find(open, constructor => constructor.GetParameters().Length == 0))
            ?? (type.IsValueType ? null : throw new InvalidOperationException(
                $"{type.Name} has {open.Length} public constructors. Mark the one to use with [JsonConstructor]."));
    }

    private static bool HasName(MemberInfo member, string? name) =>
        string.Equals(member.Name, name, StringComparison.OrdinalIgnoreCase);

    private static bool IsIncluded(MemberInfo member) => member.IsDefined(typeof(JsonIncludeAttribute));

    private static bool LooksSettable(MemberInfo member) =>
        member is FieldInfo { IsPublic: true, IsInitOnly: false }
        || (member is PropertyInfo { SetMethod: null, GetMethod: { IsPublic: true } getter, PropertyType: var type }
            && getter.IsDefined(typeof(CompilerGeneratedAttribute))
            && type.GetInterfaces().Append(type).Any(each =>
                each.IsGenericType && each.GetGenericTypeDefinition() == typeof(ICollection<>)));

    private static bool CanBeSet(MemberInfo member, JsonSerializerOptions json) => member switch
    {
        PropertyInfo { SetMethod: { } setter } => setter.IsPublic || IsIncluded(member),
        FieldInfo { IsInitOnly: false } field => (field.IsPublic && json.IncludeFields) || IsIncluded(member),
        _ => false,
    };

    // Reflection reports the default value of an optional "Color?" as a number.
    private static object? DefaultOf(ParameterInfo parameter)
    {
        if (!parameter.HasDefaultValue)
            return null;
        Type type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return parameter.DefaultValue is { } value && type.IsEnum ? Enum.ToObject(type, value) : parameter.DefaultValue;
    }
}
