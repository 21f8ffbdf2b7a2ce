using System.ComponentModel;

namespace Catga.Dispatch;

/// <summary>Tells the generator of a referencing project which class is the module of this assembly.</summary>
/// <param name="moduleType">A public class that derives from <see cref="CatgaModule"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class CatgaModuleAttribute(Type moduleType) : Attribute
{
    /// <summary>The type of the module.</summary>
    public Type ModuleType { get; } = moduleType;

    /// <summary>The requests and stream requests that the module's handlers handle, including internal ones.</summary>
    public Type[] Handles { get; init; } = [];

    /// <summary>Whether the assembly calls its <c>AddCatga</c> method. Only the analyzers read this value.</summary>
    public bool CallsAddCatga { get; init; }
}
