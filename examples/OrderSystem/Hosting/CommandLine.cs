using System.Globalization;
using Catga;
using Support;

namespace OrderSystem.Hosting;

/// <summary>The command line of the order system.</summary>
/// <param name="Port">The port, 1 to 65535; null to use the settings.</param>
/// <param name="IsClustered">Whether the node belongs to a cluster with other nodes. Default: false.</param>
/// <param name="NodeId">The name of the node; null for its host and port.</param>
/// <param name="Data">The folder for the data of all nodes; null to use the settings.</param>
/// <param name="SendsTelemetry">Whether traces and metrics are sent to a collector. Default: false.</param>
/// <param name="Engine">The engine. Default: embedded Raft with the replicated store.</param>
internal sealed record CommandLine(
    int? Port = null,
    bool IsClustered = false,
    string? NodeId = null,
    string? Data = null,
    bool SendsTelemetry = false,
    Engine Engine = Engine.Raft)
{
    private const string PortOption = "--port";
    private const string ClusterOption = "--cluster";
    private const string NodeOption = "--node-id";
    private const string DataOption = "--data";
    private const string TelemetryOption = "--otlp";
    private const string EngineOption = "--engine";

    /// <summary>Reads the options of the order system. ASP.NET Core reads all other ones.</summary>
    public static CatgaResult<CommandLine> Read(IReadOnlyList<string> arguments)
    {
        CommandLine commandLine = new();
        for (int index = 0; index < arguments.Count; index++)
        {
            string[] parts = arguments[index].Split('=', count: 2);
            if (parts[0] == ClusterOption)
                commandLine = commandLine with { IsClustered = true };
            if (parts[0] == TelemetryOption)
                commandLine = commandLine with { SendsTelemetry = true };
            if (parts[0] is not (PortOption or NodeOption or DataOption or EngineOption))
                continue;

            string? value = parts.Length == 2 ? parts[1] : arguments.ElementAtOrDefault(++index);
            CatgaResult<CommandLine> read = commandLine.With(parts[0], value);
            if (!read.IsSuccess)
                return read;
            commandLine = read.Value;
        }

        string[] options = [PortOption, ClusterOption, NodeOption, DataOption, TelemetryOption, EngineOption];
        return UnknownOption.Explain(arguments, options) is { } mistake ? CatgaError.Invalid(mistake) : commandLine;
    }

    private CatgaResult<CommandLine> With(string option, string? value)
    {
        string given = value is null ? "nothing" : $"\"{value}\"";
        if (option == EngineOption)
        {
            return value switch
            {
                "raft" => this with { Engine = Engine.Raft },
                "dotnext" => this with { Engine = Engine.DotNext },
                "database" => this with { Engine = Engine.Database },
                _ => CatgaError.Invalid($"{EngineOption} takes raft, dotnext or database, but {given} was given."),
            };
        }

        if (option == NodeOption)
        {
            return string.IsNullOrWhiteSpace(value) || value.StartsWith('-')
                ? CatgaError.Invalid($"{NodeOption} takes a name, but {given} was given.")
                : this with { NodeId = value };
        }

        if (option == DataOption)
        {
            return string.IsNullOrWhiteSpace(value) || value.StartsWith('-')
                ? CatgaError.Invalid($"{DataOption} takes a folder, but {given} was given.")
                : this with { Data = value };
        }

        return ushort.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? this with { Port = port }
            : CatgaError.Invalid($"{PortOption} takes a number from 1 to 65535, but {given} was given.");
    }
}
