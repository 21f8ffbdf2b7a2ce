using System.Text.Json;
using Catga.AspNetCore;
using Catga.ResultTypes;
using Catga.Startup;
using Microsoft.AspNetCore.Http.HttpResults;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.Service.Web;

/// <summary>Shows the response of a handler in the status of its run, as <c>MapPost</c> would return it.</summary>
internal sealed class RunStatusFormatter<TResponse>
{
    private readonly HttpResponseMapper<TResponse> _mapper;

    // A client cannot read null as a plain value type. The default value of a result type would look like a success.
    private readonly object? _noResult;

    internal RunStatusFormatter(Type command, IServiceProvider services)
    {
        _mapper = new(command) { RuntimeWarnings = services.GetRequiredService<RuntimeWarnings>() };
        JsonSerializerOptions json = services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        _mapper.WarnOfDefaults(json);
        _noResult = typeof(TResponse).IsValueType && ResultType.For<TResponse>.Type is null ? FindDefault(json) : null;
    }

    /// <summary>The type of the status in the OpenAPI document.</summary>
    internal Type BodyType => typeof(BackgroundStatus<>).MakeGenericType(
        _mapper.BodyType == typeof(Unit) ? typeof(object)
        : _noResult is null ? AllowNull(_mapper.BodyType)
        : typeof(TResponse));

    internal IResult WithResult(BackgroundStatus<TResponse> status) =>
        Replace(status, _mapper.BodyOf(status.Result!) is { } body and not Unit ? body : _noResult);

    internal IResult WithoutResult(BackgroundStatus<TResponse> status) => Replace(status, _noResult);

    private static object? FindDefault(JsonSerializerOptions json)
    {
        try
        {
            _ = JsonSerializer.Serialize(default(TResponse)!, json.GetTypeInfo<TResponse>());
            return default(TResponse);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null; // The default value of a type such as JsonElement has no JSON.
        }
    }

    private static Ok<BackgroundStatus<object>> Replace(BackgroundStatus<TResponse> status, object? result) =>
        TypedResults.Ok(new BackgroundStatus<object>(status.State, status.Progress, result, status.Error)
        {
            LastError = status.LastError,
        });

    private static Type AllowNull(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? typeof(Nullable<>).MakeGenericType(type) : type;
}
