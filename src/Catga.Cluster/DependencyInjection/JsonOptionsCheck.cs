using System.Text.Json.Serialization;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports the JSON options with which a value cannot be read back as it was written.</summary>
internal sealed class JsonOptionsCheck(IOptions<MessageSerializerOptions> options) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (options.Value.Json.ReferenceHandler == ReferenceHandler.Preserve)
        {
            report.Add(
                WarningCode.UnsafeJsonOption,
                "MessageSerializerOptions.Json has ReferenceHandler.Preserve, which cannot read a shared object into "
                + "a constructor parameter. Such commands and responses fail on a follower, and so do jobs with the "
                + "replicated store. Remove the option, and refer to shared objects by their IDs.");
        }

        return default;
    }
}
