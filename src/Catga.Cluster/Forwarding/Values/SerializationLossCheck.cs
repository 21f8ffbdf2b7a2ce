using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Leadership;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding.Values;

/// <summary>Checks whether commands and responses would survive forwarding, and logs each problem once.</summary>
internal sealed class SerializationLossCheck(
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    LostMemberCheck lostMembers,
    WarningDeduplicator warnings,
    ILogger<SerializationLossCheck> logger)
    : IForwardabilityValidator
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly ValueShapes _shapes = new(messageOptions.Value.Json);
    private readonly ValueShapes _responseShapes = new(messageOptions.Value.ResponseJson);
    private readonly LostMemberFinder _lostInResponses = new(messageOptions.Value.ResponseJson);
    private readonly ConcurrentDictionary<Type, bool> _checkedTypes = new();

    public CatgaError? CheckRequest(object request)
    {
        WrappedMessage? wrapped = WrappedMessage.In(request);
        Type type = wrapped?.MessageType ?? request.GetType();
        if (!IsChecked(type))
            return null;

        SerializationInspector inspector = new(_shapes);
        double bytes = inspector.Run(wrapped?.Message ?? request, type);
        lostMembers.CheckCommand(wrapped?.Message ?? request);
        if (inspector.Problems?.Find(problem => problem.EndsWith(ValueShapes.Untyped, StringComparison.Ordinal))
            is { } changed)
            return CatgaError.Invalid($"{type.Name} was rejected because forwarding would change it. {changed}");

        Warn(type, inspector.Problems);

        // The estimate comes from a sample, so only the JSON itself can decide.
        return bytes > _options.MaxRequestBytes / 2 && !Fits(request)
            ? CommandSize.Refuse(wrapped?.Name ?? MessageNames.Of(type), _options.MaxRequestBytes)
            : null;
    }

    public void CheckLocalRun<TResponse>(Type request, WrappedMessage? wrapped, CatgaResult<TResponse> result)
    {
        if (result.IsSuccess && wrapped is not null)
            CheckResponse(request, wrapped.Response, wrapped.ResponseType);
        else if (result.IsSuccess && typeof(TResponse) != typeof(Unit))
            CheckResponse(request, result.Value, typeof(TResponse));
    }

    public void CheckResponse(Type request, object? response, Type declared)
    {
        if (!IsChecked(request))
            return;

        SerializationInspector inspector = new(_responseShapes);
        double bytes = inspector.Run(response, declared);
        Warn(request, inspector.Problems);
        if (response is not null && _lostInResponses.CanLoseMembers(response.GetType(), withIgnored: false))
            Warn(request, [.. _lostInResponses.FindIn(response).Where(each => !each.IsIgnored).Select(Describe)]);
        if (bytes > _options.MaxReplyBytes)
            WarnOfLimit(request, $"Its response is about {bytes:F0} bytes", "MaxReplyBytes", _options.MaxReplyBytes);
    }

    private static string Describe(OmittedMember lost) =>
        $"{lost.Name} is not part of the JSON, so its value is lost. Make it public, or add [JsonInclude]. If the "
        + "receiver does not need it, add [JsonIgnore].";

    private bool Fits(object request)
    {
        try
        {
            JsonTypeInfo contract = messageOptions.Value.Json.GetTypeInfo(request.GetType());
            return CommandSize.Write(request, contract, _options.MaxRequestBytes) is not null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return true; // A follower reports why the request cannot be written.
        }
    }

    private void Warn(Type request, List<string>? problems)
    {
        if (problems is null)
            return;
        foreach (string problem in problems.Where(each => warnings.IsNew(($"{request}", each))))
            ValuesLog.DiffersOnFollower(logger, request.Name, problem);
    }

    private void WarnOfLimit(Type request, string found, string setting, object limit)
    {
        if (warnings.IsNew(($"{request}", setting)))
        {
            ValuesLog.DiffersOnFollower(
                logger, request.Name, $"{found}, and forwarding fails above Cluster:Forwarding:{setting} ({limit}).");
        }
    }

    // Catga's own messages are designed to be forwarded.
    private bool IsChecked(Type request) => _checkedTypes.GetOrAdd(request, static type =>
    {
        try
        {
            return !MessageNames.Of(type).StartsWith("catga.", StringComparison.Ordinal);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            return true; // Another attribute's assembly may be missing.
        }
    });
}
