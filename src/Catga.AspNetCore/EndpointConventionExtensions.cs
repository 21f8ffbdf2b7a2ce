using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Catga.AspNetCore;

/// <summary>
/// Provides the conventions that ASP.NET Core offers only on <see cref="RouteHandlerBuilder"/> for endpoints mapped
/// with <see cref="RequestEndpointExtensions"/>.
/// </summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The parameters are those of ASP.NET Core.")]
public static class EndpointConventionExtensions
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    /// <summary>Adds a filter. Its first argument is the request.</summary>
    /// <typeparam name="TFilter">The filter. Its constructor can inject services.</typeparam>
    /// <param name="builder">The endpoint.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder AddEndpointFilter<[DynamicallyAccessedMembers(Constructors)] TFilter>(
        this IEndpointConventionBuilder builder)
        where TFilter : IEndpointFilter => EndpointFilterExtensions.AddEndpointFilter<TFilter>(Of(builder));

    /// <summary>
    /// Adds a filter to a group, as ASP.NET Core does. If an application imports this namespace inside its own, the
    /// compiler searches it first, and this overload ensures that the call still returns the group.
    /// </summary>
    /// <typeparam name="TFilter">The filter. Its constructor can inject services.</typeparam>
    /// <param name="group">The group.</param>
    /// <param name="_">Unused. It makes the compiler prefer the ASP.NET Core method when both are in scope.</param>
    /// <returns>The same group.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [SuppressMessage("Naming", "CA1707", Justification = "The parameter has no meaning.")]
    public static RouteGroupBuilder AddEndpointFilter<[DynamicallyAccessedMembers(Constructors)] TFilter>(
        this RouteGroupBuilder group, bool _ = false)
        where TFilter : IEndpointFilter => EndpointFilterExtensions.AddEndpointFilter<TFilter>(group);

    /// <summary>Describes a response for the OpenAPI document.</summary>
    /// <typeparam name="TResponse">The response type.</typeparam>
    /// <param name="builder">The endpoint.</param>
    /// <param name="statusCode">The response status code.</param>
    /// <param name="contentType">The content type. Default: <c>application/json</c>.</param>
    /// <param name="additionalContentTypes">Other content types of the response.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Produces<TResponse>(
        this IEndpointConventionBuilder builder, int statusCode = StatusCodes.Status200OK, string? contentType = null,
        params string[] additionalContentTypes) =>
        builder.Produces(statusCode, typeof(TResponse), contentType, additionalContentTypes);

    /// <summary>Describes a response for the OpenAPI document.</summary>
    /// <param name="builder">The endpoint.</param>
    /// <param name="statusCode">The response status code.</param>
    /// <param name="responseType">The response type; null if it has no body.</param>
    /// <param name="contentType">The content type. Default: <c>application/json</c>.</param>
    /// <param name="additionalContentTypes">Other content types of the response.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Produces(
        this IEndpointConventionBuilder builder, int statusCode, Type? responseType = null, string? contentType = null,
        params string[] additionalContentTypes) =>
        OpenApiRouteHandlerBuilderExtensions.Produces(
            Of(builder), statusCode, responseType, contentType, additionalContentTypes);

    /// <summary>Describes the request body. Other content types are rejected with status 415.</summary>
    /// <typeparam name="TBody">The type of the body.</typeparam>
    /// <param name="builder">The endpoint.</param>
    /// <param name="contentType">The content type of the body.</param>
    /// <param name="additionalContentTypes">Other content types of the body.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Accepts<TBody>(
        this IEndpointConventionBuilder builder, string contentType, params string[] additionalContentTypes)
        where TBody : notnull => builder.Accepts(typeof(TBody), isOptional: false, contentType, additionalContentTypes);

    /// <inheritdoc cref="Accepts(IEndpointConventionBuilder, Type, bool, string, string[])"/>
    public static RouteHandlerBuilder Accepts<TBody>(
        this IEndpointConventionBuilder builder, bool isOptional, string contentType,
        params string[] additionalContentTypes)
        where TBody : notnull => builder.Accepts(typeof(TBody), isOptional, contentType, additionalContentTypes);

    /// <inheritdoc cref="Accepts(IEndpointConventionBuilder, Type, bool, string, string[])"/>
    public static RouteHandlerBuilder Accepts(
        this IEndpointConventionBuilder builder, Type requestType, string contentType,
        params string[] additionalContentTypes) =>
        builder.Accepts(requestType, isOptional: false, contentType, additionalContentTypes);

    /// <summary>Describes the request body. Other content types are rejected with status 415.</summary>
    /// <param name="builder">The endpoint.</param>
    /// <param name="requestType">The type of the body.</param>
    /// <param name="isOptional">Whether the body is optional.</param>
    /// <param name="contentType">The content type of the body.</param>
    /// <param name="additionalContentTypes">Other content types of the body.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Accepts(
        this IEndpointConventionBuilder builder, Type requestType, bool isOptional, string contentType,
        params string[] additionalContentTypes) =>
        OpenApiRouteHandlerBuilderExtensions.Accepts(
            Of(builder), requestType, isOptional, contentType, additionalContentTypes);

    private static RouteHandlerBuilder Of(IEndpointConventionBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder as RouteHandlerBuilder ?? new([builder]);
    }
}
