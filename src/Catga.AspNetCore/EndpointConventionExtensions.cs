using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Catga.AspNetCore;

/// <summary>
/// The conventions that ASP.NET Core offers only for a <see cref="RouteHandlerBuilder"/>, for the endpoints of
/// <see cref="RequestEndpointExtensions"/>.
/// </summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The parameters are those of ASP.NET Core.")]
public static class EndpointConventionExtensions
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    /// <summary>Adds a filter. Its first argument is the request.</summary>
    /// <typeparam name="TFilter">The filter. Its constructor can take services.</typeparam>
    /// <param name="builder">The endpoint.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder AddEndpointFilter<[DynamicallyAccessedMembers(Constructors)] TFilter>(
        this IEndpointConventionBuilder builder)
        where TFilter : IEndpointFilter => EndpointFilterExtensions.AddEndpointFilter<TFilter>(Of(builder));

    /// <summary>
    /// Adds a filter to a group, as ASP.NET Core does. Where a program imports this namespace inside its own, the
    /// compiler looks here first, and the call must still return the group.
    /// </summary>
    /// <typeparam name="TFilter">The filter. Its constructor can take services.</typeparam>
    /// <param name="group">The group.</param>
    /// <param name="_">Not used. It makes the compiler prefer the method of ASP.NET Core where it sees both.</param>
    /// <returns>The same group.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [SuppressMessage("Naming", "CA1707", Justification = "The parameter has no meaning.")]
    public static RouteGroupBuilder AddEndpointFilter<[DynamicallyAccessedMembers(Constructors)] TFilter>(
        this RouteGroupBuilder group, bool _ = false)
        where TFilter : IEndpointFilter => EndpointFilterExtensions.AddEndpointFilter<TFilter>(group);

    /// <summary>Describes a response for the OpenAPI document.</summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="builder">The endpoint.</param>
    /// <param name="statusCode">The status of the response.</param>
    /// <param name="contentType">The content type. Default: <c>application/json</c>.</param>
    /// <param name="additionalContentTypes">Other content types of the response.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Produces<TResponse>(
        this IEndpointConventionBuilder builder, int statusCode = StatusCodes.Status200OK, string? contentType = null,
        params string[] additionalContentTypes) =>
        builder.Produces(statusCode, typeof(TResponse), contentType, additionalContentTypes);

    /// <summary>Describes a response for the OpenAPI document.</summary>
    /// <param name="builder">The endpoint.</param>
    /// <param name="statusCode">The status of the response.</param>
    /// <param name="responseType">The type of the response; null if it has no body.</param>
    /// <param name="contentType">The content type. Default: <c>application/json</c>.</param>
    /// <param name="additionalContentTypes">Other content types of the response.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Produces(
        this IEndpointConventionBuilder builder, int statusCode, Type? responseType = null, string? contentType = null,
        params string[] additionalContentTypes) =>
        OpenApiRouteHandlerBuilderExtensions.Produces(
            Of(builder), statusCode, responseType, contentType, additionalContentTypes);

    /// <summary>Describes the body. Requests with other content types are answered with 415.</summary>
    /// <typeparam name="TBody">The type of the body.</typeparam>
    /// <param name="builder">The endpoint.</param>
    /// <param name="contentType">The content type of the body.</param>
    /// <param name="additionalContentTypes">Other content types of the body.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static RouteHandlerBuilder Accepts<TBody>(
        this IEndpointConventionBuilder builder, string contentType, params string[] additionalContentTypes)
        where TBody : notnull =>
        builder.Accepts(typeof(TBody), isOptional: false, contentType, additionalContentTypes);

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

    /// <summary>Describes the body. Requests with other content types are answered with 415.</summary>
    /// <param name="builder">The endpoint.</param>
    /// <param name="requestType">The type of the body.</param>
    /// <param name="isOptional">Whether a request can come without a body.</param>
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
