using System.Reflection;
using System.Text.Json.Serialization;
using Catga.Messaging;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Catga.AspNetCore.Binding;

/// <summary>One value of a request: a parameter of its constructor, a property or a field.</summary>
internal sealed class RequestMember
{
    private readonly MemberInfo? _member;

    private RequestMember(
        ParameterInfo? parameter, MemberInfo? declared, string name, Type type, SerializedMembers json)
    {
        Parameter = parameter;
        Owner = parameter?.Member.DeclaringType ?? declared!.ReflectedType!;
        _member = declared;
        Name = name;
        Type = type;
        Attributes =
        [
            .. parameter?.GetCustomAttributes() ?? [],
            .. declared?.GetCustomAttributes() ?? [],
        ];
        JsonName = json.NameOf(declared, name);
        IsJsonIgnored = json.IsIgnored(declared);
    }

    /// <summary>The type of the request.</summary>
    internal Type Owner { get; }

    /// <summary>The parameter of the constructor. Null if the value is set after the construction.</summary>
    internal ParameterInfo? Parameter { get; }

    /// <summary>The parameter that takes the value: that of the constructor, or that of the setter.</summary>
    internal ParameterInfo? AsParameter => Parameter ?? (_member as PropertyInfo)?.SetMethod?.GetParameters()[0];

    internal string Name { get; }

    /// <summary>The name that the client uses.</summary>
    internal string JsonName { get; }

    internal Type Type { get; }

    internal IReadOnlyList<Attribute> Attributes { get; }

    /// <summary>The same attributes, as they are written in the code.</summary>
    internal IEnumerable<CustomAttributeData> AttributeDeclarations =>
        [.. Parameter?.GetCustomAttributesData() ?? [], .. _member?.GetCustomAttributesData() ?? []];

    /// <summary>The property, the field or the constructor.</summary>
    internal MemberInfo Declaration => _member ?? Parameter!.Member;

    internal bool IsJsonIgnored { get; }

    /// <summary>Whether the member receives the JSON properties that match no other member.</summary>
    internal bool IsExtensionData => Attributes.OfType<JsonExtensionDataAttribute>().Any();

    /// <summary>Whether the member must not come from the body, the query or a form.</summary>
    internal bool IsNeverBound => Attributes.OfType<BindNeverAttribute>().Any();

    internal bool AcceptsNull { get; private init; }

    /// <summary>Whether the client must send a value.</summary>
    internal bool IsRequired { get; private init; }

    internal static RequestMember Of(ParameterInfo parameter, MemberInfo? declared, SerializedMembers json)
    {
        bool acceptsNull =
            AllowsNull(new NullabilityInfoContext().Create(parameter).WriteState, parameter.ParameterType);
        return new(parameter, declared, parameter.Name!, parameter.ParameterType, json)
        {
            AcceptsNull = acceptsNull,
            IsRequired = !parameter.HasDefaultValue && !acceptsNull
                && !IsOfIdentity(parameter.Member.DeclaringType!, parameter.Name!),
        };
    }

    internal static RequestMember Of(PropertyInfo property, bool requiredIsSet, SerializedMembers json) =>
        new(parameter: null, property, property.Name, property.PropertyType, json)
        {
            AcceptsNull = AllowsNull(new NullabilityInfoContext().Create(property).WriteState, property.PropertyType),
            IsRequired = IsMarkedRequired(property, requiredIsSet)
                && !IsOfIdentity(property.ReflectedType!, property.Name),
        };

    internal static RequestMember Of(FieldInfo field, bool requiredIsSet, SerializedMembers json) =>
        new(parameter: null, field, field.Name, field.FieldType, json)
        {
            AcceptsNull = AllowsNull(new NullabilityInfoContext().Create(field).WriteState, field.FieldType),
            IsRequired = IsMarkedRequired(field, requiredIsSet),
        };

    /// <summary>Whether the member belongs to the identity of the message, which clients do not see.</summary>
    internal static bool IsOfIdentity(Type request, string name) => LostMemberCheck.IsOfIdentity(request, name);

    internal bool CanBeRead => _member is PropertyInfo { GetMethod: not null } or FieldInfo;

    internal object? ReadFrom(object request) => _member switch
    {
        PropertyInfo { GetMethod: not null } property => property.GetValue(request),
        FieldInfo field => field.GetValue(request),
        _ => null,
    };

    internal void WriteTo(object request, object? value)
    {
        if (_member is PropertyInfo property)
            property.SetValue(request, value);
        else
            ((FieldInfo)_member!).SetValue(request, value);
    }

    private static bool IsMarkedRequired(MemberInfo declared, bool requiredIsSet) =>
        declared.IsDefined(typeof(JsonRequiredAttribute))
        || (!requiredIsSet && declared.IsDefined(typeof(System.Runtime.CompilerServices.RequiredMemberAttribute)));

    // Code without nullable annotations does not say what it accepts, so null is allowed.
    private static bool AllowsNull(NullabilityState state, Type type) =>
        type.IsValueType ? Nullable.GetUnderlyingType(type) is not null : state != NullabilityState.NotNull;
}
