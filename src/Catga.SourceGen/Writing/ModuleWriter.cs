using Catga.SourceGen.Models;

namespace Catga.SourceGen.Writing;

/// <summary>Writes the module of a project, and the AddCatga method that registers it.</summary>
internal static class ModuleWriter
{
    internal static string WriteModule(ProjectModel project, ModuleModel module, bool callsAddCatga)
    {
        CodeWriter code = CodeWriter.File();
        WriteAttribute(code, project, module, callsAddCatga);
        code.Line();
        code.Line("namespace Catga.Generated");
        code.Open();
        code.Usings("Catga.Dispatch");
        if (module.Plain.Count > 0)
            code.Usings("Microsoft.Extensions.DependencyInjection");
        code.Line();
        code.Summary($"The handlers of {project.AssemblyName}.");
        code.Line(CodeWriter.GeneratedCode);
        code.Line($"public sealed class {project.ModuleName} : CatgaModule");
        code.Open();
        WriteList(
            code,
            "public override CatgaModule[] References =>",
            project.ReferencedModules.Select(CreationCode));
        code.Line();
        WriteList(
            code,
            "public override Route[] CreateRoutes() =>",
            [.. module.Plain.Select(PlainRoute), .. module.Routes.Select(CreationCode)]);
        if (module.Enqueues.Count > 0)
        {
            code.Line();
            WriteList(
                code,
                "public override global::System.Type[] EnqueuedMessages =>",
                module.Enqueues.Select(message => $"typeof({message})"));
        }

        code.Close();
        code.Close();
        return code.ToString();
    }

    internal static string WriteAddCatga(ProjectModel project)
    {
        CodeWriter code = CodeWriter.File("Catga");
        string names = string.Join(" and ", new[] { project.AssemblyName }.Concat(
            project.ReferencedModules.Select(name => name.Substring(name.LastIndexOf('.') + 1))));
        code.Summary("Registers the mediator and the handlers of this project and its references.");
        code.Line(CodeWriter.GeneratedCode);
        code.Line("[global::Microsoft.CodeAnalysis.Embedded]");
        code.Line("internal static class CatgaServiceCollectionExtensions");
        code.Open();
        code.Summary($"Registers the mediator and the handlers of {names}. A second call has no effect.");
        code.Line("internal static global::Microsoft.Extensions.DependencyInjection.IServiceCollection AddCatga(");
        code.Indented("this global::Microsoft.Extensions.DependencyInjection.IServiceCollection services) =>");
        code.Indented($"services.AddCatgaModule(new global::Catga.Generated.{project.ModuleName}());");
        code.Close();
        return code.ToString();
    }

    private static void WriteAttribute(CodeWriter code, ProjectModel project, ModuleModel module, bool callsAddCatga)
    {
        string type = $"global::Catga.Generated.{project.ModuleName}";
        string references = string.Join(", ", project.ReferencedModules.Select(name => $"typeof({name})"));
        string attribute = $"[assembly: global::Catga.Dispatch.CatgaModule(typeof({type})"
            + (callsAddCatga ? $", RegisteredReferences = new global::System.Type[] {{ {references} }}" : "");
        if (module.Handles.Count == 0)
        {
            code.Line(attribute + ")]");
            return;
        }

        code.Line(attribute + ", Handles = new global::System.Type[]");
        code.Open();
        foreach (string message in module.Handles)
            code.Line($"typeof({message}),");
        code.Close("})]");
    }

    private static string CreationCode(string type) => $"new {type}()";

    // A handler without behaviors needs no dedicated classes. Most handlers are like this, and compiling two classes
    // for each of them took longer than everything else that the generator does.
    private static string PlainRoute(HandlerModel handler)
    {
        string route = ChainNames.Of(handler.Kind).Route;
        string name = CodeWriter.Literal(handler.Message.WireName);
        return $"new {route}<{handler.Message.TypeName}, {handler.ResponseName}{handler.ResponseMark}>("
            + $"{name}, typeof({handler.Handler.TypeName}), ServiceLifetime.{handler.Handler.Lifetime})";
    }

    private static void WriteList(CodeWriter code, string member, IEnumerable<string> elements)
    {
        string[] all = [.. elements];
        if (all.Length == 0)
        {
            code.Line(member + " [];");
            return;
        }

        code.Line(member);
        code.Line("[");
        foreach (string element in all)
            code.Indented(element + ",");
        code.Line("];");
    }
}
