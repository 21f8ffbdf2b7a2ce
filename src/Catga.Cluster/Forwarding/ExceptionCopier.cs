using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Cluster.Forwarding;

/// <summary>Copies an exception to another node of the same program, with its type, message and values.</summary>
/// <remarks>
/// Exceptions have no common constructor, and most of their properties have no setter, so the fields are copied.
/// </remarks>
/// <param name="json">The application's options for the values.</param>
internal sealed class ExceptionCopier(JsonSerializerOptions json)
{
    private const DynamicallyAccessedMemberTypes Fields = DynamicallyAccessedMemberTypes.NonPublicFields;
    private const int MaxDepth = 64;

    private readonly FieldCopier _values = new(json);

    [DynamicDependency(Fields, typeof(AggregateException))]
    [DynamicDependency(Fields, typeof(ArgumentException))]
    [DynamicDependency(Fields, typeof(ArgumentOutOfRangeException))]
    [DynamicDependency(Fields, typeof(BadHttpRequestException))]
    [DynamicDependency(Fields, typeof(FileNotFoundException))]
    [DynamicDependency(Fields, typeof(HttpRequestException))]
    [DynamicDependency(Fields, typeof(ObjectDisposedException))]
    [DynamicDependency(Fields, typeof(ValidationException))]
    public byte[] Write(Exception exception) =>
        JsonSerializer.SerializeToUtf8Bytes(Capture(exception, depth: 0), ExceptionJson.Default.CopiedException);

    public Exception Read(ReadOnlySpan<byte> data) =>
        Rebuild(JsonSerializer.Deserialize(data, ExceptionJson.Default.CopiedException)!);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_message")]
    private static extern ref string? MessageOf(Exception exception);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_innerException")]
    private static extern ref Exception? CauseOf(Exception exception);

    private static IEnumerable<Type> SelfAndBases(Type type) =>
        type == typeof(Exception) ? [] : SelfAndBases(type.BaseType!).Prepend(type);

    private CopiedException Capture(Exception exception, int depth)
    {
        Type type = exception.GetType();
        Exception?[] causes =
            exception is AggregateException all ? [.. all.InnerExceptions] : [exception.InnerException];
        return new(
            [.. SelfAndBases(type).Select(FieldCopier.NameOf)],
            MessageOf(exception),
            exception.HResult,
            exception.Source,
            exception.HelpLink,
            exception.StackTrace,
            (exception as CatgaException)?.Error,
            FieldCopier.FieldsOf(type)
                .Select(field => (Name: FieldCopier.NameOf(field), Value: _values.Write(field, exception)))
                .Where(field => field.Value is not null).ToDictionary(field => field.Name, field => field.Value!),
            exception.Data.Keys.OfType<string>()
                .Select(key => (Name: key, Value: _values.Write(exception.Data[key], type.Assembly)))
                .Where(entry => entry.Value is not null).ToDictionary(entry => entry.Name, entry => entry.Value!),
            depth == MaxDepth ? [] : [.. causes.OfType<Exception>().Select(cause => Capture(cause, depth + 1))]);
    }

    private Exception Rebuild(CopiedException copy)
    {
        // A node of another release can lack the type, and then uses the nearest base class that it has.
        Type type = copy.Types.Select(FieldCopier.FindType).FirstOrDefault(
            each => each is { IsAbstract: false } && each.IsAssignableTo(typeof(Exception))) ?? typeof(Exception);
        Exception exception = copy.Error is { } error ? new CatgaException(error) : (Exception)FieldCopier.Create(type);
        Exception[] causes = [.. copy.Causes.Select(Rebuild)];
        MessageOf(exception) = copy.Message;
        CauseOf(exception) = causes.FirstOrDefault();
        exception.HResult = copy.HResult;
        exception.Source = copy.Source;
        exception.HelpLink = copy.HelpLink;
        foreach (FieldInfo field in FieldCopier.FieldsOf(type))
        {
            if (field.FieldType == typeof(Exception[]))
                field.SetValue(exception, causes);
            else if (_values.Read(field, copy.Fields) is { } value)
                field.SetValue(exception, value);
        }

        foreach ((string key, CopiedValue value) in copy.Entries)
            exception.Data[key] = _values.Read(value, type.Assembly);
        return copy.StackTrace is { } trace ? ExceptionDispatchInfo.SetRemoteStackTrace(exception, trace) : exception;
    }
}

/// <summary>An exception on its way to another node.</summary>
/// <param name="Types">The names of its class and of the base classes, except <see cref="Exception"/>.</param>
/// <param name="Message">The message that its constructor got.</param>
/// <param name="HResult">Its <see cref="Exception.HResult"/>.</param>
/// <param name="Source">Its <see cref="Exception.Source"/>.</param>
/// <param name="HelpLink">Its <see cref="Exception.HelpLink"/>.</param>
/// <param name="StackTrace">Where it was thrown.</param>
/// <param name="Error">The error of a <see cref="CatgaException"/>.</param>
/// <param name="Fields">The values of its fields.</param>
/// <param name="Entries">The values in <see cref="Exception.Data"/>.</param>
/// <param name="Causes">Its inner exceptions.</param>
internal sealed record CopiedException(
    string[] Types,
    string? Message,
    int HResult,
    string? Source,
    string? HelpLink,
    string? StackTrace,
    CatgaError? Error,
    Dictionary<string, CopiedValue> Fields,
    Dictionary<string, CopiedValue> Entries,
    CopiedException[] Causes);

/// <summary>Also describes the usual values of exceptions, for which a trimmed application has no metadata.</summary>
[JsonSourceGenerationOptions(MaxDepth = int.MaxValue)]
[JsonSerializable(typeof(CopiedException))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(double))]
[JsonSerializable(typeof(decimal))]
[JsonSerializable(typeof(Guid))]
[JsonSerializable(typeof(DateTime))]
[JsonSerializable(typeof(DateTimeOffset))]
[JsonSerializable(typeof(TimeSpan))]
[JsonSerializable(typeof(int?))]
[JsonSerializable(typeof(long?))]
[JsonSerializable(typeof(Guid?))]
[JsonSerializable(typeof(System.Net.HttpStatusCode?))]
[JsonSerializable(typeof(IEnumerable<string>))]
[JsonSerializable(typeof(IReadOnlyList<string>))]
[JsonSerializable(typeof(List<string>))]
[JsonSerializable(typeof(IDictionary<string, string[]>))]
[JsonSerializable(typeof(Dictionary<string, string[]>))]
internal sealed partial class ExceptionJson : JsonSerializerContext;
