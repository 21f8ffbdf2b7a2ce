using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc.Formatters;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads the body of an HTTP request. An unreadable body is rejected with the reason.</summary>
internal static class RequestBody
{
    private const int FirstBufferBytes = 4096;
    private const int Growth = 8;

    /// <summary>Reads the body as UTF-8, without a byte order mark. Returns null if there is no body.</summary>
    internal static async Task<ReadOnlyMemory<byte>?> ReadBytesAsync(HttpContext context)
    {
        if (!await IsPresentAsync(context).ConfigureAwait(false))
            return null;

        // The buffer grows with what has arrived, so that a client cannot reserve memory with Content-Length alone.
        // The last read needs one free byte to find the end.
        long expected = Math.Min(context.Request.ContentLength ?? 0, Array.MaxLength) + 1;
        byte[] buffer = new byte[expected > 1 ? Math.Min(expected, FirstBufferBytes) : FirstBufferBytes];
        int length = 0;
        Stream json = JsonOf(context);
        await using (json.ConfigureAwait(false))
        {
            while (await json.ReadAsync(buffer.AsMemory(length), context.RequestAborted).ConfigureAwait(false)
                is > 0 and int read)
            {
                length += read;
                if (length == buffer.Length)
                    Array.Resize(ref buffer, NextSize(length, expected));
            }
        }

        Memory<byte> body = buffer.AsMemory(0, length);
        return body.Span.StartsWith(Encoding.UTF8.Preamble) ? body[Encoding.UTF8.Preamble.Length..] : body;
    }

    // The sizes grow toward the declared length, so that all earlier buffers together are a small part of it.
    private static int NextSize(long length, long expected)
    {
        if (length >= Array.MaxLength)
            throw new BadHttpRequestException("The request body is too large.", StatusCodes.Status413PayloadTooLarge);
        long size = length < expected ? expected : length * 2;
        while (size / Growth > length)
            size /= Growth;
        return (int)Math.Min(size, Array.MaxLength);
    }

    /// <summary>Reads a whole body as an object of a type.</summary>
    /// <remarks>
    /// Reading a stream would hold pooled buffers of three times the longest value. With a pipe, converters that ignore
    /// <see cref="Utf8JsonReader.HasValueSequence"/> would read empty values.
    /// </remarks>
    internal static object Deserialize(ReadOnlyMemory<byte> text, JsonTypeInfo type, JsonContract json)
    {
        try
        {
            return JsonValueReader.Read(text.Span, type, json)
                ?? throw BindingErrorFactory.Of(BindingErrorFactory.WrongBody(type));
        }
        catch (Exception failure) when (BindingErrorFactory.IsOfJson(failure))
        {
            throw BindingErrorFactory.Of(BindingErrorFactory.Explain(failure, type));
        }
    }

    internal static async Task<IFormCollection?> ReadFormAsync(HttpContext context)
    {
        if (!await IsPresentAsync(context).ConfigureAwait(false))
            return null;

        // Without a valid token, even HasFormContentType throws an exception.
        if (context.Features.Get<IAntiforgeryValidationFeature>() is { IsValid: false })
            throw BindingErrorFactory.Of(CatgaError.Invalid("The form has no valid antiforgery token."));
        if (!context.Request.HasFormContentType)
            throw ContentTypeError.Of(context, ContentTypeError.MultipartForm, ContentTypeError.UrlEncodedForm);
        try
        {
            return await context.Request.ReadFormAsync(context.RequestAborted).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is InvalidDataException or NotSupportedException)
        {
            // The second exception is for an encoding that .NET has disabled, such as UTF-7.
            throw BindingErrorFactory.Of(
                CatgaError.Invalid($"The form cannot be read: {BindingErrorFactory.Shorten(failure.Message)}"));
        }
        catch (IOException failure) when (failure is not BadHttpRequestException)
        {
            // The exception message can reveal a temporary file path on the server, so replace it.
            throw BindingErrorFactory.Of(CatgaError.Invalid("The form cannot be read completely."));
        }
    }

    /// <summary>Whether the body has at least one byte. A chunked body can turn out to be empty.</summary>
    private static async ValueTask<bool> IsPresentAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
            return false;
        if (context.Request.ContentLength is { } length)
            return length > 0;

        PipeReader reader = context.Request.BodyReader;
        ReadResult start = await reader.ReadAsync(context.RequestAborted).ConfigureAwait(false);
        bool isPresent = !start.Buffer.IsEmpty;
        reader.AdvanceTo(start.Buffer.Start);
        return isPresent;
    }

    // A small body cannot contain a name that is too long, so skip the check.
    private static Stream JsonOf(HttpContext context) =>
        context.Request.ContentLength <= JsonNameLengthLimitStream.MaxBytes
            ? Utf8Of(context)
            : new JsonNameLengthLimitStream(Utf8Of(context));

    private static Stream Utf8Of(HttpContext context)
    {
        if (!context.Request.HasJsonContentType())
            throw ContentTypeError.Of(context, ContentTypeError.Json);

        MediaType type = new(context.Request.ContentType!);
        Encoding encoding = (type.Charset.HasValue ? type.Encoding : Encoding.UTF8)
            ?? throw ContentTypeError.UnsupportedCharset(context);
        Stream body = context.Request.BodyReader.AsStream(leaveOpen: true);
        return encoding is UTF8Encoding ? body : Encoding.CreateTranscodingStream(body, encoding, Encoding.UTF8);
    }
}
