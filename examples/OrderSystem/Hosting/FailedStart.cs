using Catga.Raft.Hosting.Storage;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Options;

namespace OrderSystem.Hosting;

/// <summary>
/// Explains why the order system cannot start: the port is in use, or a folder or a setting is wrong.
/// </summary>
internal static class FailedStart
{
    /// <summary>Returns the message for the user; null for an unexpected exception.</summary>
    public static string? Explain(Exception exception) => exception switch
    {
        IOException { InnerException: AddressInUseException } =>
            $"{exception.Message} Choose another port, for example with --port 5001.",
        NodeStorageException or OptionsValidationException => exception.Message,

        // Startup validation found an error, such as --Store:MaxStoreBytes=512MB.
        InvalidOperationException { Source: nameof(Catga) } => exception.Message,
        _ => null,
    };
}
