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

    /// <summary>The other modules that this assembly's <c>AddCatga</c> call registers; null without a call.</summary>
    /// <remarks>Only the analyzers read this value. A reference assembly has no other trace of these modules.</remarks>
    public Type[]? RegisteredReferences { get; init; }
}
