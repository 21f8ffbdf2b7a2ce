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
internal sealed record CommandLine(
    int? Port = null, bool IsClustered = false, string? NodeId = null, string? Data = null, bool SendsTelemetry = false)
{
    private const string PortOption = "--port";
    private const string ClusterOption = "--cluster";
    private const string NodeOption = "--node-id";
    private const string DataOption = "--data";
    private const string TelemetryOption = "--otlp";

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
            if (parts[0] is not (PortOption or NodeOption or DataOption))
                continue;

            string? value = parts.Length == 2 ? parts[1] : arguments.ElementAtOrDefault(++index);
            CatgaResult<CommandLine> read = commandLine.With(parts[0], value);
            if (!read.IsSuccess)
                return read;
            commandLine = read.Value;
        }

        return UnknownOption.Explain(arguments, PortOption, ClusterOption, NodeOption, DataOption, TelemetryOption)
            is { } mistake ? CatgaError.Invalid(mistake) : commandLine;
    }

    private CatgaResult<CommandLine> With(string option, string? value)
    {
        string given = value is null ? "nothing" : $"\"{value}\"";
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
