using System.Text.RegularExpressions;

namespace Catga.Architecture.Tests.Projects;

/// <summary>The layer of each project in src, and what the project can reference.</summary>
internal sealed partial class AllowedLayerReferences
{
    private AllowedLayerReferences(IReadOnlyList<ProjectLayerEntry> places) => Places = places;

    /// <summary>
    /// The plan of this repository. After the arrow are the projects, packages and frameworks that a project can
    /// reference; a star stands for any text. After "carries" are the projects that are built first and packed into its
    /// package, but not referenced.
    /// </summary>
    internal static AllowedLayerReferences Catga { get; } = Parse(
        """
        layer 6   Catga.Service              -> Catga.AspNetCore, Catga.Behaviors, Catga.Cluster.Database, Catga.Dashboard,
                                                Catga.RabbitMQ, Catga.Store, Microsoft.AspNetCore.App
        layer 5   Catga.Dashboard            -> Catga.Cluster, Catga.Jobs, Microsoft.AspNetCore.App
                  Catga.Cluster.Database     -> Catga.Cluster, Catga.EntityFrameworkCore, Microsoft.AspNetCore.App
                  Catga.Testing              -> Catga.Cluster, Catga.Jobs, Microsoft.AspNetCore.App,
                                                Microsoft.AspNetCore.TestHost,
                                                Microsoft.Extensions.TimeProvider.Testing
        layer 4   Catga.Store                -> Catga.Cluster, Catga.Jobs, Microsoft.AspNetCore.App
                  Catga.EntityFrameworkCore  -> Catga.Jobs, Microsoft.EntityFrameworkCore.Relational, Npgsql
                  Catga.Cluster.Etcd         -> Catga.Cluster, dotnet-etcd, Microsoft.AspNetCore.App
                  Catga.Cluster.Kubernetes   -> Catga.Cluster, KubernetesClient, Microsoft.AspNetCore.App
                  Catga.Cluster.Mediator     -> Catga.Cluster, Mediator.Abstractions, Microsoft.AspNetCore.App
                  Catga.Cluster.DotNext      -> Catga.Cluster, DotNext.*, Microsoft.AspNetCore.App
                  Catga.Cluster.Yarp         -> Catga.Cluster, Yarp.ReverseProxy, Microsoft.AspNetCore.App
        layer 3   Catga.Cluster              -> Catga.Runtime, Catga.Raft.Hosting, Polly.Core, Microsoft.AspNetCore.App
                                                carries Catga.Cluster.Analyzers
                  Catga.Jobs                 -> Catga.Runtime, Cronos, Microsoft.Extensions.Hosting
                  Catga.RabbitMQ             -> Catga.Runtime, RabbitMQ.Client
                  Catga.AspNetCore           -> Catga.Runtime, Microsoft.AspNetCore.App
        layer 2   Catga.Runtime              -> Catga, Microsoft.Extensions.Diagnostics.HealthChecks, System.IO.Hashing
                  Catga.Behaviors            -> Catga, Polly.Core
                  Catga.FluentValidation     -> Catga, FluentValidation
                  Catga.OpenTelemetry        -> Catga, OpenTelemetry.Api.ProviderBuilderExtensions
                  Catga.Raft.Hosting         -> Catga.Raft, Microsoft.AspNetCore.App
        layer 1   Catga                      -> Catga.Abstractions
                                                carries Catga.SourceGen, Catga.CodeFixes
                  Catga.Raft                 -> nothing
                  Catga.SourceGen            -> Microsoft.CodeAnalysis.CSharp
                  Catga.CodeFixes            -> Microsoft.CodeAnalysis.CSharp.Workspaces
                  Catga.Cluster.Analyzers    -> Microsoft.CodeAnalysis.CSharp
                  Catga.FromMediatR          -> Microsoft.CodeAnalysis.CSharp.Workspaces

        layer 0   Catga.Abstractions         -> nothing
        """);

    internal IReadOnlyList<ProjectLayerEntry> Places { get; }

    internal ProjectLayerEntry? Find(string project) => Places.FirstOrDefault(place => place.Project == project);

    internal static AllowedLayerReferences Parse(string picture)
    {
        List<ProjectLayerEntry> places = [];
        int layer = 0;
        foreach (Match row in Row().Matches(picture))
        {
            layer = row.Groups["layer"] is { Success: true } number
                ? int.Parse(number.ValueSpan, System.Globalization.CultureInfo.InvariantCulture)
                : layer;
            places.Add(new ProjectLayerEntry(
                row.Groups["project"].Value, layer, Names(row.Groups["knows"].Value), Names(row.Groups["carries"].Value)));
        }

        return new AllowedLayerReferences(places);
    }

    private static string[] Names(string list) =>
        [.. list.Split(',', StringSplitOptions.TrimEntries).Where(name => name is not ("" or "nothing"))];

    [GeneratedRegex(@"(layer\s+(?<layer>\d+)\s+)?(?<project>[\w.]+)\s+->(?<knows>([^\n]*,\n)*[^\n]*)(\n\s*carries(?<carries>[^\n]*))?",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Row();
}
