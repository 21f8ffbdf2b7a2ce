using System.Data.Common;
using Catga.Raft.Hosting.Storage;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Options;

namespace OrderSystem.Hosting;

/// <summary>Describes the start of the shop, or an expected failure, in one line without a stack trace.</summary>
internal sealed class ConsoleReporter
{
    public bool HasStarted { get; private set; }

    /// <summary>Filters the host's log, which would report a failed start a second time.</summary>
    public bool ShowsHostLog(LogLevel level) => level >= (HasStarted ? LogLevel.Warning : LogLevel.Critical);

    public void ReportStarted(string address, IHostEnvironment environment)
    {
        HasStarted = true;
        string started = environment.IsDevelopment()
            ? $"The order system is running. Open {address} in your browser."
            : $"The order system listens on {address}.";
        Console.WriteLine($"{started} Ctrl+C stops it.");
    }

    /// <summary>Returns the message for the user; null for an unexpected exception.</summary>
    public string? Explain(Exception exception) => HasStarted ? ExplainStop(exception) : ExplainFailedStart(exception);

    // After a fatal error, a node stops the host with this exception.
    private static string? ExplainStop(Exception exception) => (exception as InvalidOperationException)?.Message;

    private static string? ExplainFailedStart(Exception exception) => exception switch
    {
        IOException { InnerException: AddressInUseException } =>
            $"{exception.Message} Choose another port, for example with --port 5001.",
        NodeStorageException or OptionsValidationException => exception.Message,
        DbException => $"The database cannot be opened. {exception.Message}",
        { InnerException: DbException cause } => ExplainFailedStart(cause),

        // Startup validation found an error, such as --Catga:Store:MaxStoreBytes=512MB.
        InvalidOperationException { Source: nameof(Catga) } => exception.Message,
        _ => null,
    };
}
