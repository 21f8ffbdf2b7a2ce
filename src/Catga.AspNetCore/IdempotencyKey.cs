using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Catga.AspNetCore.Binding;
using Microsoft.Extensions.Primitives;

namespace Catga.AspNetCore;

/// <summary>
/// The <c>Idempotency-Key</c> header, which a client uses to identify a repeated request. Declare it as an endpoint
/// parameter, and pass its <see cref="Id"/> to a message with <c>[HandledOnce]</c>.
/// </summary>
/// <remarks>The inbox stores replies for this ID separately for each user.</remarks>
/// <param name="Id">The message ID. The same key always produces the same ID.</param>
/// <param name="IsGiven">Whether the client sent the header. If not, the ID is newly generated.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct IdempotencyKey(Guid Id, bool IsGiven) : IBindAsyncOnlyValue
{
    /// <summary>The header name, unless <see cref="CatgaHttpOptions.IdempotencyHeader"/> overrides it.</summary>
    public const string Header = "Idempotency-Key";

    private const int MaxLength = 255;

    /// <summary>Reads the header. ASP.NET Core calls this method for a parameter of this type.</summary>
    /// <param name="context">The HTTP request.</param>
    /// <param name="parameter">The parameter.</param>
    /// <returns>The key.</returns>
    /// <exception cref="BadHttpRequestException">The header is invalid. The response has status 400.</exception>
    public static ValueTask<IdempotencyKey> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        ArgumentNullException.ThrowIfNull(context);
        return Read(context.Request).TryGetValue(out IdempotencyKey key, out CatgaError? error)
            ? new(key)
            : throw new BadHttpRequestException(
                error.Message, StatusCodes.Status400BadRequest, new CatgaException(error));
    }

    /// <summary>Reads the header of a request.</summary>
    /// <param name="request">The HTTP request.</param>
    /// <returns>The key, or an error that explains why the header is invalid.</returns>
    public static CatgaResult<IdempotencyKey> Read(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        CatgaResult<IdempotencyKey> key = Parse(request);
        if (key is { IsSuccess: true, Value.IsGiven: true })
            HttpIdempotencyKeyOwner.Enter(request.HttpContext).Take(key.Value.Id, request.HttpContext);
        return key;
    }

    /// <summary>Reads the header, but does not scope its ID to the user.</summary>
    internal static CatgaResult<IdempotencyKey> Parse(HttpRequest request)
    {
        string header = HeaderFor(request.HttpContext);
        if (!request.Headers.TryGetValue(header, out StringValues values))
            return new IdempotencyKey(Guid.CreateVersion7(), IsGiven: false);
        if (values is not [{ Length: <= MaxLength } key] || string.IsNullOrWhiteSpace(key)
            || !key.All(letter => letter is >= ' ' and <= '~'))
        {
            return Refuse(header, $"must appear once, have 1 to {MaxLength} ASCII characters, and not be blank");
        }

        if (!Guid.TryParseExact(key, "D", out Guid id))
            id = HashOf(key);
        return id == Guid.Empty ? Refuse(header, "must not be the empty GUID") : new IdempotencyKey(id, IsGiven: true);
    }

    internal static bool IsIn(HttpContext context) => context.Request.Headers.ContainsKey(HeaderFor(context));

    // A context that a test has created has no services, so check for null.
    internal static string HeaderFor(HttpContext context) =>
        ((IServiceProvider?)context.RequestServices)?.GetService<IOptions<CatgaHttpOptions>>()?.Value.IdempotencyHeader
            ?? Header;

    private static CatgaError Refuse(string header, string rule) => CatgaError.Invalid(
        new Dictionary<string, IReadOnlyList<string>> { [header] = [$"{header} {rule}."] });

    /// <summary>Creates a UUID of version 8 (RFC 9562) from the SHA-256 hash of the key.</summary>
    private static Guid HashOf(string key)
    {
        const int Bytes = 16;
        const int VersionByte = 6;
        const int VariantByte = 8;

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.ASCII.GetBytes(key), hash);
        hash[VersionByte] = (byte)((hash[VersionByte] & 0x0F) | 0x80);
        hash[VariantByte] = (byte)((hash[VariantByte] & 0x3F) | 0x80);
        return new Guid(hash[..Bytes], bigEndian: true);
    }
}
