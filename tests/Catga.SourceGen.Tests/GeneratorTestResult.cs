using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Catga.SourceGen.Tests;

/// <summary>The result of running the generator on one project.</summary>
internal sealed class GeneratorTestResult
{
    private readonly CSharpCompilation _project;
    private readonly GeneratorDriver _driver;
    private readonly Compilation _output;

    private GeneratorTestResult(CSharpCompilation project, GeneratorDriver driver)
    {
        _project = project;
        _driver = driver.RunGeneratorsAndUpdateCompilation(project, out _output, out _);
    }

    private GeneratorRunResult Result => _driver.GetRunResult().Results.Single();

    internal static GeneratorTestResult First(CSharpCompilation project, GeneratorDriver driver) => new(project, driver);

    /// <summary>Creates a reference to the project, including its generated code.</summary>
    internal MetadataReference ToReference() => _output.ToMetadataReference();

    internal Compilation Output => _output;

    internal GeneratorTestResult AfterEdit(Func<CSharpCompilation, CSharpCompilation> edit) => new(edit(_project), _driver);

    /// <summary>Changes one file of the project and runs the generator again.</summary>
    internal GeneratorTestResult AfterEdit(string file, string from, string to) => AfterEdit(project =>
    {
        SyntaxTree old = project.SyntaxTrees.Single(tree => tree.FilePath == file);
        string text = old.ToString();
        Assert.Contains(from, text, StringComparison.Ordinal);
        return project.ReplaceSyntaxTree(
            old,
            CSharpSyntaxTree.ParseText(text.Replace(from, to, StringComparison.Ordinal), (CSharpParseOptions)old.Options, file, System.Text.Encoding.UTF8));
    });

    /// <summary>The names of the generated files, except those that every project has.</summary>
    internal IEnumerable<string> Files() =>
        Result.GeneratedSources.Select(source => source.HintName)
            .Where(name => name is not ("Microsoft.CodeAnalysis.EmbeddedAttribute.cs" or "Catga.AddCatga.g.cs" or "Catga.Module.g.cs"))
            .Order(StringComparer.Ordinal);

    /// <summary>The lines of the module that register handlers without behaviors.</summary>
    internal IEnumerable<string> Plain() =>
        File("Catga.Module.g.cs").Split('\n')
            .Select(line => line.Trim())
            .Where(line => line.StartsWith("new RequestRoute<", StringComparison.Ordinal)
                || line.StartsWith("new StreamRoute<", StringComparison.Ordinal));

    internal string File(string name) =>
        Result.GeneratedSources.Single(source => source.HintName == name).SourceText.ToString();

    /// <summary>A generated file, starting with the first documentation comment.</summary>
    internal string Code(string name)
    {
        string file = File(name);
        return file[file.IndexOf("/// <summary>", StringComparison.Ordinal)..].TrimEnd();
    }

    /// <summary>A generated class, including its documentation comment.</summary>
    internal string Class(string name, string className)
    {
        string[] blocks = Code(name).Split("\n/// <summary>");
        string block = blocks.Single(each => each.Contains($" class {className}(", StringComparison.Ordinal));
        return (block.StartsWith("///", StringComparison.Ordinal) ? block : "/// <summary>" + block).TrimEnd();
    }

    /// <summary>The errors and warnings of the compiler, and exceptions of the generator.</summary>
    /// <remarks>
    /// Generated code disables all warnings, because obsolete and experimental types cause warnings with any id. Only these
    /// types, and nullable responses of behaviors, are a reason for a warning there.
    /// </remarks>
    internal IEnumerable<string> Problems() =>
        _output.GetDiagnostics()
            .Where(diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning)
            .Where(diagnostic => !diagnostic.IsSuppressed
                || (diagnostic.Id.StartsWith("CS", StringComparison.Ordinal)
                    && diagnostic.Id is not ("CS0612" or "CS0618" or "CS8631" or "CS8634" or "CS8714")))
            .Select(diagnostic => diagnostic.ToString())
            .Concat(Result.Exception is { } crash ? [crash.ToString()] : []);

    /// <summary>The steps and outputs that were not reused from the previous run.</summary>
    internal IEnumerable<string> WhatRanAgain() =>
        Result.TrackedSteps.Where(step => StepNamesOfGenerator.Contains(step.Key)).Concat(Result.TrackedOutputSteps)
            .SelectMany(step => step.Value.SelectMany(run => run.Outputs)
                .Where(output => output.Reason is not (IncrementalStepRunReason.Cached or IncrementalStepRunReason.Unchanged))
                .Select(output => $"{step.Key}: {output.Reason}"))
            .Order(StringComparer.Ordinal);

    private static readonly ImmutableHashSet<string> StepNamesOfGenerator =
    [
        .. typeof(StepNames).GetFields(System.Reflection.BindingFlags.Static | System.Reflection.BindingFlags.NonPublic)
            .Select(field => (string)field.GetRawConstantValue()!),
    ];
}
