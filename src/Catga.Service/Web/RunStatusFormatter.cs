using System.Text.Json;
using Catga.AspNetCore;
using Catga.ResultTypes;
using Catga.Startup;
using Microsoft.AspNetCore.Http.HttpResults;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.Service.Web;

/// <summary>Decides how the status of a run shows the response of its handler.</summary>
internal sealed class RunStatusFormatter<TResponse>
{
    private readonly HttpResponseMapper<TResponse> _mapper;
    private readonly bool _unwrapsResults;

    /// <summary>Chooses the format, and warns if the application has not confirmed a whole result type.</summary>
    internal RunStatusFormatter(Type command, IServiceProvider services)
    {
        RuntimeWarnings runtimeWarnings = services.GetRequiredService<RuntimeWarnings>();
        JsonSerializerOptions json = services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        bool? chosen = services.GetRequiredService<IOptions<CatgaHttpOptions>>().Value.UnwrapsBackgroundResults;
        _mapper = new(command) { RuntimeWarnings = runtimeWarnings };
        _unwrapsResults = chosen == true || _mapper.MustUnwrap(json);
        if (_unwrapsResults)
        {
            _mapper.WarnOfDefaults(json);
        }
        else if (chosen is null && _mapper.IsRecognized)
        {
            runtimeWarnings.Warn(
                WarningCode.BackgroundResultNotUnwrapped,
                $"The status endpoint of {TypeNames.Of(command)} returns the whole object of its result type. To "
                + "return the result as MapPost does, set Catga:Http:UnwrapsBackgroundResults to true. To keep the "
                + "whole object, set it to false.");
        }
    }

    /// <summary>The type of the status in the OpenAPI document.</summary>
    internal Type BodyType => typeof(BackgroundStatus<>).MakeGenericType(
        _unwrapsResults && _mapper.BodyType == typeof(Unit) ? typeof(object)
        : _unwrapsResults ? AllowNull(_mapper.BodyType)
        : ShowsNull ? AllowNull(typeof(TResponse))
        : typeof(TResponse));

    // The default value of a result type looks like a success. Other value types keep their default value, because a
    // client that reads a BackgroundStatus<int> cannot read null.
    private bool ShowsNull =>
        _unwrapsResults || (typeof(TResponse).IsValueType && ResultType.For<TResponse>.Type is not null);

    internal IResult WithResult(BackgroundStatus<TResponse> status) => _unwrapsResults
        ? Replace(status, _mapper.BodyOf(status.Result!) is { } body and not Unit ? body : null)
        : TypedResults.Ok(status);

    internal IResult WithoutResult(BackgroundStatus<TResponse> status) =>
        ShowsNull ? Replace(status, result: null) : TypedResults.Ok(status);

    private static Ok<BackgroundStatus<object>> Replace(BackgroundStatus<TResponse> status, object? result) =>
        TypedResults.Ok(new BackgroundStatus<object>(status.State, status.Progress, result, status.Error)
        {
            LastError = status.LastError,
        });

    private static Type AllowNull(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? typeof(Nullable<>).MakeGenericType(type) : type;
}
