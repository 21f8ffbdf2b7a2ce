namespace Catga.Architecture.Tests.Folders;

/// <summary>A place where the code of one folder uses a type of another folder.</summary>
/// <param name="From">The folder whose code uses the type.</param>
/// <param name="To">The folder that contains the type.</param>
/// <param name="Place">The file and the line of the first use.</param>
/// <param name="Type">The type that is used.</param>
internal sealed record FolderDependency(string From, string To, string Place, string Type);
