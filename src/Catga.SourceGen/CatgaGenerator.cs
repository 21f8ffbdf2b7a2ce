using System.Collections.Immutable;
using Catga.SourceGen.Interception;
using Catga.SourceGen.Models;
using Catga.SourceGen.Planning;
using Catga.SourceGen.Reading;
using Catga.SourceGen.Writing;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen;

/// <summary>
/// Generates the chains and routes for all handlers, the project's module, and the interceptors for mediator calls. The
/// generator works in three stages: read, plan and write.
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class CatgaGenerator : IIncrementalGenerator
{
    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        context.RegisterPostInitializationOutput(static output => output.AddEmbeddedAttributeDefinition());

        // Read.
        var project = context.CompilationProvider
            .Select(static (compilation, _) => ProjectReader.Read(compilation)).WithTrackingName(StepNames.Project);
        var classes = context.SyntaxProvider
            .CreateSyntaxProvider(static (node, _) => HandlerReader.MayBeHandler(node), HandlerReader.Read)
            .Where(static model => model is not null).WithTrackingName(StepNames.HandlerClasses);
        var handlers = classes
            .SelectMany(static (model, _) => model!.Handlers).WithTrackingName(StepNames.Handlers);
        var calls = context.SyntaxProvider
            .CreateSyntaxProvider(static (node, _) => MediatorCallReader.MayBeCall(node), MediatorCallReader.Read)
            .Where(static model => model is not null).WithTrackingName(StepNames.Calls);
        var enqueued = EnqueuedMessageReader.Find(context.SyntaxProvider);
        var declared = DeclaredNotificationReader.Find(context.SyntaxProvider);
        var registers = RegistrationCallReader.Find(context.SyntaxProvider);
        var interception = context.AnalyzerConfigOptionsProvider
            .Select(static (options, _) => InterceptionSwitch.IsOn(options)).WithTrackingName(StepNames.Interception);

        // Plan.
        var duplicates = handlers.Collect()
            .Select(static (all, _) => ChainPlanner.DuplicateHandlers(all))
            .WithTrackingName(StepNames.DuplicateHandlers);
        var chains = handlers.Combine(duplicates)
            .Where(static pair => !pair.Right.Contains(ChainPlanner.KeyOf(pair.Left)))
            .Select(static (pair, _) => ChainPlanner.Plan(pair.Left)).WithTrackingName(StepNames.Chains);
        var notifications = classes
            .SelectMany(static (model, _) => model!.NotificationHandlers).Collect()
            .SelectMany(static (all, _) => NotificationPlanner.Plan(all)).WithTrackingName(StepNames.Notifications);
        var named = enqueued.Combine(declared).Combine(notifications.Collect())
            .Select(static (all, _) => NotificationPlanner.WithInheritedHandlers(
                all.Left.Left, all.Left.Right, all.Right));
        var module = chains.Collect().Combine(notifications.Collect()).Combine(project).Combine(named)
            .Select(static (all, _) => ModulePlanner.Plan(
                all.Left.Right, all.Left.Left.Left, all.Left.Left.Right, all.Right))
            .WithTrackingName(StepNames.Module);

        // Write.
        WriteChains(context, chains.Where(static chain => !chain.IsPlain), notifications, project);
        WritePreservedTypes(context, project);
        WriteKeyCopies(context);
        context.RegisterImplementationSourceOutput(module.Combine(project).Combine(registers), static (output, all) =>
        {
            if (all.Left.Right is { } known)
                output.AddSource("Catga.Module.g.cs", ModuleWriter.WriteModule(known, all.Left.Left, all.Right));
        });
        context.RegisterSourceOutput(project, static (output, known) =>
        {
            if (known is not null)
                output.AddSource("Catga.AddCatga.g.cs", ModuleWriter.WriteAddCatga(known));
        });
        context.RegisterImplementationSourceOutput(
            calls.Collect().Combine(interception).Combine(project), static (output, pair) => WriteInterceptors(
                output, pair.Left.Left, pair.Left.Right, pair.Right));
    }

    private static void WriteChains(
        IncrementalGeneratorInitializationContext context,
        IncrementalValuesProvider<ChainPlan> chains,
        IncrementalValuesProvider<NotificationPlan> notifications,
        IncrementalValueProvider<ProjectModel?> project)
    {
        var repeated = chains.Select(static (chain, _) => chain.Message).Collect()
            .Combine(notifications.Select(static (plan, _) => plan.Notification).Collect())
            .Select(static (all, _) => FileNames.Repeated(all.Left.Concat(all.Right)))
            .WithTrackingName(StepNames.RepeatedFileNames);
        context.RegisterImplementationSourceOutput(
            chains.Combine(project).Combine(repeated), static (output, all) =>
            {
                ((ChainPlan chain, ProjectModel? known), EquatableArray<string> names) = all;
                if (known is not null)
                    output.AddSource(FileNames.Of(chain.Message, names), ChainWriter.Write(known, chain));
            });
        context.RegisterImplementationSourceOutput(
            notifications.Combine(project).Combine(repeated), static (output, all) =>
            {
                ((NotificationPlan plan, ProjectModel? known), EquatableArray<string> names) = all;
                if (known is not null)
                    output.AddSource(FileNames.Of(plan.Notification, names), NotificationWriter.Write(known, plan));
            });
    }

    // The search covers whole assemblies, so it runs only in projects that can be trimmed.
    private static void WritePreservedTypes(
        IncrementalGeneratorInitializationContext context, IncrementalValueProvider<ProjectModel?> project)
    {
        var types = context.AnalyzerConfigOptionsProvider
            .Select(static (options, _) => PreservedTypeReader.IsTrimmed(options))
            .Combine(context.CompilationProvider)
            .Select(static (pair, cancellationToken) => pair.Left
                ? PreservedTypeReader.Read(pair.Right, cancellationToken)
                : EquatableArray<PreservedTypeModel>.Empty)
            .WithTrackingName(StepNames.PreservedTypes);
        context.RegisterImplementationSourceOutput(types.Combine(project), static (output, pair) =>
        {
            if (pair is { Left.Count: > 0, Right: { } known })
                output.AddSource("Catga.PreservedTypes.g.cs", PreservedTypeWriter.Write(known, pair.Left));
        });
    }

    // Catga.EntityFrameworkCore reads these attributes.
    private static void WriteKeyCopies(IncrementalGeneratorInitializationContext context)
    {
        var copies = context.SyntaxProvider
            .CreateSyntaxProvider(static (node, _) => KeyCopyReader.MayCopy(node), KeyCopyReader.Read)
            .SelectMany(static (each, _) => each).Collect();
        context.RegisterImplementationSourceOutput(copies, static (output, all) =>
        {
            IEnumerable<string> lines = all.Distinct().Select(static copy =>
                $"[assembly: global::System.Reflection.AssemblyMetadata(\"Catga.KeyCopy\", \"{copy}\")]\n");
            if (!all.IsEmpty)
                output.AddSource("Catga.KeyCopies.g.cs", $"// <auto-generated/>\n{string.Concat(lines)}");
        });
    }

    private static void WriteInterceptors(
        SourceProductionContext output, ImmutableArray<CallModel?> calls, bool isOn, ProjectModel? project)
    {
        if (isOn && !calls.IsEmpty && project is not null)
            output.AddSource("Catga.Interceptors.g.cs", InterceptorWriter.Write(project, calls.OfType<CallModel>()));
    }
}
