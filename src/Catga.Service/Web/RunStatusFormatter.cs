using Catga.AspNetCore;
using Catga.Startup;
using Microsoft.AspNetCore.Http.HttpResults;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.Service.Web;

/// <summary>Shows the response of a handler in the status of its run, as <c>MapPost</c> would return it.</summary>
internal sealed class RunStatusFormatter<TResponse>
{
    private readonly HttpResponseMapper<TResponse> _mapper;
    internal RunStatusFormatter(Type command, IServiceProvider services)
    {
        _mapper = new(command) { RuntimeWarnings = services.GetRequiredService<RuntimeWarnings>() };
        _mapper.WarnOfDefaults(services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions);
    }

    /// <summary>The type of the status in the OpenAPI document.</summary>
    internal Type BodyType => typeof(BackgroundStatus<>).MakeGenericType(
        _mapper.BodyType == typeof(Unit) ? typeof(object) : AllowNull(_mapper.BodyType));

    internal IResult WithResult(BackgroundStatus<TResponse> status) =>
        Replace(status, _mapper.BodyOf(status.Result!) is { } body and not Unit ? body : null);

    internal static IResult WithoutResult(BackgroundStatus<TResponse> status) => Replace(status, result: null);

    private static Ok<BackgroundStatus<object>> Replace(BackgroundStatus<TResponse> status, object? result) =>
        TypedResults.Ok(new BackgroundStatus<object>(status.State, status.Progress, result, status.Error)
        {
            LastError = status.LastError,
        });

    private static Type AllowNull(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? typeof(Nullable<>).MakeGenericType(type) : type;
}
