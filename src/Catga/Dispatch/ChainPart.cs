using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>A class that is part of a chain (a handler or a behavior), and its service lifetime.</summary>
/// <param name="type">
/// The class. It is registered under its own type, unless the application has already registered it.
/// </param>
/// <param name="lifetime">The service lifetime.</param>
public class ChainPart(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
    ServiceLifetime lifetime)
{
    /// <summary>The class.</summary>
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)]
    public Type Type { get; } = type;

    /// <summary>The service lifetime that applies unless the application has registered the class itself.</summary>
    public ServiceLifetime Lifetime { get; } = lifetime;

    /// <summary>The services without which the class cannot be created, if it has only one constructor.</summary>
    internal IEnumerable<Type> Needs => Type.GetConstructors() is [{ } only]
        ? only.GetParameters().Where(parameter => !parameter.IsOptional).Select(parameter => parameter.ParameterType)
        : [];

    /// <summary>Returns an attribute of the class; null if it has none.</summary>
    internal TAttribute? Find<TAttribute>()
        where TAttribute : Attribute => AttributeReader.Find<TAttribute>(Type);
}
