using System.Text.Json.Serialization.Metadata;
using Catga.Jobs.Execution;
using Catga.Jobs.Queues;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Reports a result that is read as a class whose members the handler's response cannot fill.</summary>
internal sealed class ResultTypeCheck(
    BackgroundHandlerRegistry handlers, StoreAccessRouter access, IOptions<MessageSerializerOptions> options,
    RuntimeWarnings runtimeWarnings)
{
    internal void Run(string command, Type requested)
    {
        if (handlers.Find(command)?.Target.ResponseType is { } response && !response.IsAssignableTo(requested)
            && runtimeWarnings.IsEnabled(WarningCode.UnrelatedResultType)
            && FindMissing(response, requested) is [_, ..] missing)
        {
            Action<WarningCode, string> report = access.IsHere ? runtimeWarnings.Warn : runtimeWarnings.Log;
            report(
                WarningCode.UnrelatedResultType,
                $"The result of {command} is read as {TypeNames.Of(requested)}, but its handler returns "
                + $"{TypeNames.Of(response)}, so these members get no value: {StartupReport.List(missing)}. Use the "
                + "handler's response type.");
        }
    }

    private string[] FindMissing(Type response, Type requested)
    {
        try
        {
            // The members of other kinds of responses depend on their values.
            JsonTypeInfo written = options.Value.Json.GetTypeInfo(response);
            if (written is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
                || Nullable.GetUnderlyingType(response) is not null
                || written.Properties.Any(member => member.IsExtensionData))
            {
                return [];
            }

            return
            [
                .. options.Value.Json.GetTypeInfo(requested).Properties
                    .Where(member => !member.IsExtensionData && member is not { Set: null, AssociatedParameter: null })
                    .Select(member => member.Name)
                    .Except(written.Properties.Select(member => member.Name), StringComparer.OrdinalIgnoreCase),
            ];
        }
        catch (Exception)
        {
            // This process may be unable to serialize a response that only a worker writes.
            return [];
        }
    }
}
