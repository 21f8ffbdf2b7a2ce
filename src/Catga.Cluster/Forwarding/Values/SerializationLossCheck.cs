using System.Collections.Concurrent;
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
    ILogger<SerializationLossCheck> logger,
    IWrappedTargets? wrappedTargets = null)
    : IForwardabilityValidator
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly ValueShapes _shapes = new(messageOptions.Value.Json);
    private readonly ConcurrentDictionary<Type, Rules> _rules = new();

    /// <summary>Whether a command has <see cref="RefuseLostValuesAttribute"/>, itself or on its assembly.</summary>
    public bool RefusesLostValues(Type request) => RulesOf(request).Refuses;

    public CatgaError? CheckRequest(object request)
    {
        WrappedMessage? wrapped = WrappedMessage.In(request);
        Type type = wrapped?.MessageType ?? request.GetType();
        if (RulesOf(type) is not { IsChecked: true } rules)
            return null;

        SerializationInspector inspector = new(_shapes);
        double bytes = inspector.Run(wrapped?.Message ?? request, type);
        if (inspector.Problems is { } problems && rules.Refuses)
        {
            return CatgaError.Invalid(
                $"{type.Name} was rejected because a follower could not forward it. {string.Join(' ', problems)}");
        }

        lostMembers.CheckCommand(wrapped?.Message ?? request);
        Warn(type, inspector.Problems);
        if (bytes > _options.MaxRequestBytes)
            WarnOfLimit(type, $"It is about {bytes:F0} bytes", "MaxRequestBytes", _options.MaxRequestBytes);
        return null;
    }

    public void CheckLocalRun<TResponse>(
        Type request, WrappedMessage? wrapped, CatgaResult<TResponse> result, TimeSpan duration)
    {
        if (duration > _options.Timeout && RulesOf(request).IsChecked)
            WarnOfLimit(request, $"It took {duration}", "Timeout", _options.Timeout);
        if (result.IsSuccess && wrapped is not null)
            CheckResponse(request, wrapped.Response, wrapped.ResponseType);
        else if (result.IsSuccess && typeof(TResponse) != typeof(Unit))
            CheckResponse(request, result.Value, typeof(TResponse));
    }

    public void CheckResponse(Type request, object? response, Type declared)
    {
        if (!RulesOf(request).IsChecked)
            return;

        SerializationInspector inspector = new(_shapes);
        double bytes = inspector.Run(response, declared);
        Warn(request, inspector.Problems);
        if (bytes > _options.MaxReplyBytes)
            WarnOfLimit(request, $"Its response is about {bytes:F0} bytes", "MaxReplyBytes", _options.MaxReplyBytes);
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

    private Rules RulesOf(Type request) => _rules.GetOrAdd(request, Read, wrappedTargets);

    private static Rules Read(Type request, IWrappedTargets? wrapped)
    {
        try
        {
            // Catga's own messages are designed to be forwarded, so they are not checked.
            // An assembly's attribute covers only Catga's commands, because it would reject other working messages.
            bool isWrapped = wrapped?.All.Any(target => target.Type == request) == true;
            return new(
                IsChecked: !MessageNames.Of(request).StartsWith("catga.", StringComparison.Ordinal),
                Refuses: request.IsDefined(typeof(RefuseLostValuesAttribute), inherit: false)
                    ? !isWrapped || wrapped!.ForwardsAsCommands
                    : !isWrapped && request.Assembly.IsDefined(typeof(RefuseLostValuesAttribute), inherit: false));
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            return new(IsChecked: true, Refuses: false); // Another attribute's assembly may be missing.
        }
    }

    private sealed record Rules(bool IsChecked, bool Refuses);
}
