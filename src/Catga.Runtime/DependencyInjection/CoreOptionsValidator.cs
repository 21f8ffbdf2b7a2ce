using Catga.Inbox;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.Options;

namespace Catga;

/// <summary>Validates the options of the serializer, the inbox and the outbox at startup.</summary>
internal sealed class CoreOptionsValidator
    : IValidateOptions<MessageSerializerOptions>, IValidateOptions<InMemoryInboxOptions>,
        IValidateOptions<InMemoryOutboxOptions>, IValidateOptions<OutboxRelayOptions>
{
    private const int MaxPayloadBytes = 1024 * 1024 * 1024;

    public ValidateOptionsResult Validate(string? name, MessageSerializerOptions options) => Collect(
        nameof(MessageSerializerOptions),
        RequireRange(nameof(options.MaxPayloadBytes), options.MaxPayloadBytes, MaxPayloadBytes),
        options.Json.TypeInfoResolver is null
            ? "Json has no TypeInfoResolver, so no type can be serialized. Keep the default, or insert a "
                + "JsonSerializerContext into Json.TypeInfoResolverChain."
            : null);

    public ValidateOptionsResult Validate(string? name, InMemoryInboxOptions options) => Collect(
        nameof(InMemoryInboxOptions),
        Require(nameof(options.Window), options.Window, options.Window.Ticks > 0, "more than zero"),
        Require(nameof(options.Capacity), options.Capacity, options.Capacity > 0, "at least 1"));

    public ValidateOptionsResult Validate(string? name, InMemoryOutboxOptions options) => Collect(
        nameof(InMemoryOutboxOptions),
        Require(nameof(options.Capacity), options.Capacity, options.Capacity > 0, "at least 1"),
        Require(
            nameof(options.DeadLetterCapacity), options.DeadLetterCapacity, options.DeadLetterCapacity > 0,
            "at least 1"));

    public ValidateOptionsResult Validate(string? name, OutboxRelayOptions options) => Collect(
        nameof(OutboxRelayOptions),
        RequireRange(nameof(options.BatchSize), options.BatchSize, max: 10_000),
        RequireRange(nameof(options.Parallelism), options.Parallelism, max: 1_000),
        RequireRange(nameof(options.MaxAttempts), options.MaxAttempts, max: 1_000),
        Require(
            nameof(options.FirstRetryDelay), options.FirstRetryDelay, options.FirstRetryDelay.Ticks > 0,
            "more than zero"),
        Require(
            nameof(options.MaxRetryDelay), options.MaxRetryDelay,
            options.MaxRetryDelay >= options.FirstRetryDelay && options.MaxRetryDelay <= TimeSpan.FromDays(7),
            "at least FirstRetryDelay and at most 7 days"),
        Require(
            nameof(options.Timeout), options.Timeout, options.Timeout.Ticks is > 0 and <= TimeSpan.TicksPerDay,
            "more than zero and at most 1 day"),
        Require(nameof(options.Linger), options.Linger, options.Linger.TotalSeconds is >= 0 and <= 1, "zero to 1 s"));

    private static string? RequireRange(string option, int value, int max) =>
        Require(option, value, value >= 1 && value <= max, $"1 to {max}");

    private static string? Require(string option, object value, bool isValid, string allowed) =>
        isValid ? null : $"{option} must be {allowed}, but is {value}.";

    private static ValidateOptionsResult Collect(string type, params string?[] errors) =>
        errors.OfType<string>().Select(error => $"{type}.{error}").ToArray() is { Length: > 0 } failures
            ? ValidateOptionsResult.Fail(failures)
            : ValidateOptionsResult.Success;
}
