namespace Catga.SourceGen.Models;

/// <summary>A notification that the project declares, by full name, with the notifications it derives from.</summary>
internal sealed record DeclaredNotificationModel(string TypeName, EquatableArray<string> Bases);
