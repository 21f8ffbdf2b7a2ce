using System.Collections.ObjectModel;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.AspNetCore.Binding;

namespace Catga.AspNetCore.Description;

/// <summary>
/// Creates types for the OpenAPI document. It describes bodies by types, but a body often contains only some members of
/// the request.
/// </summary>
internal static class OpenApiBodyTypeFactory
{
    /// <summary>
    /// Creates a type that has only the members of the request that the body contains. <paramref name="leftOut"/> names
    /// the members that come from elsewhere, and distinguishes the types.
    /// </summary>
    internal static Type Create(
        Type request, IEnumerable<MemberSource> members, IEnumerable<string> leftOut, JsonSerializerOptions application)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return request;

        string[] absent = [.. leftOut];
        string name = request.Name + (absent.Length == 0 ? "Body" : $"Without{string.Concat(absent)}");
        TypeBuilder type = AssemblyBuilder
            .DefineDynamicAssembly(new AssemblyName(name), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule(name)
            .DefineType(name, TypeAttributes.Public | TypeAttributes.Class);
        foreach (MemberSource member in members)
            AddProperty(type, member);
        Type created = type.CreateType();
        return application.TryGetTypeInfo(created, out _) ? created : request;
    }

    private static void AddProperty(TypeBuilder type, MemberSource source)
    {
        RequestMember member = source.Member;
        const MethodAttributes Accessor = MethodAttributes.Public | MethodAttributes.HideBySig;
        FieldBuilder field = type.DefineField($"_{member.Name}", member.Type, FieldAttributes.Private);
        MethodBuilder getter = type.DefineMethod($"get_{member.Name}", Accessor, member.Type, Type.EmptyTypes);
        ILGenerator read = getter.GetILGenerator();
        read.Emit(OpCodes.Ldarg_0);
        read.Emit(OpCodes.Ldfld, field);
        read.Emit(OpCodes.Ret);
        MethodBuilder setter = type.DefineMethod($"set_{member.Name}", Accessor, returnType: null, [member.Type]);
        ILGenerator write = setter.GetILGenerator();
        write.Emit(OpCodes.Ldarg_0);
        write.Emit(OpCodes.Ldarg_1);
        write.Emit(OpCodes.Stfld, field);
        write.Emit(OpCodes.Ret);

        PropertyBuilder property =
            type.DefineProperty(member.Name, PropertyAttributes.None, member.Type, parameterTypes: null);
        property.SetGetMethod(getter);
        property.SetSetMethod(setter);
        property.SetCustomAttribute(Attribute<JsonPropertyNameAttribute>(member.JsonName));
        if (source.IsRequired)
            property.SetCustomAttribute(Attribute<JsonRequiredAttribute>());
        if (!member.Type.IsValueType)
            property.SetCustomAttribute(Attribute<NullableAttribute>(member.AcceptsNull ? (byte)2 : (byte)1));
        foreach (CustomAttributeData attribute in member.AttributeDeclarations.Where(IsForDocuments))
            property.SetCustomAttribute(Copy(attribute));
    }

    private static CustomAttributeBuilder Attribute<T>(params object[] arguments) => new(
        typeof(T).GetConstructor([.. arguments.Select(argument => argument.GetType())])!, arguments);

    // Such as [Description], [Range] and [StringLength], which OpenAPI documents show.
    private static bool IsForDocuments(CustomAttributeData attribute) =>
        attribute.AttributeType is { IsVisible: true, Namespace: { } place }
        && place.StartsWith("System.ComponentModel", StringComparison.Ordinal);

    private static CustomAttributeBuilder Copy(CustomAttributeData attribute)
    {
        CustomAttributeNamedArgument[] properties = [.. attribute.NamedArguments.Where(named => !named.IsField)];
        return new(
            attribute.Constructor,
            [.. attribute.ConstructorArguments.Select(ValueOf)],
            [.. properties.Select(named => (PropertyInfo)named.MemberInfo)],
            [.. properties.Select(named => ValueOf(named.TypedValue))]);
    }

    private static object? ValueOf(CustomAttributeTypedArgument argument)
    {
        if (argument.Value is not ReadOnlyCollection<CustomAttributeTypedArgument> items)
            return argument.Value;
        var array = Array.CreateInstance(argument.ArgumentType.GetElementType()!, items.Count);
        for (int index = 0; index < items.Count; index++)
            array.SetValue(ValueOf(items[index]), index);
        return array;
    }
}
