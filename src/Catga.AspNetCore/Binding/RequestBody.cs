using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads the body of an HTTP request. An unreadable body is rejected with the reason.</summary>
internal static class RequestBody
{
    private static readonly PipeOptions Unlimited = new(pauseWriterThreshold: 0, useSynchronizationContext: false);

    /// <summary>Reads the body as UTF-8, without a byte order mark. Returns null if there is no body.</summary>
    internal static async Task<ReadOnlyMemory<byte>?> ReadBytesAsync(HttpContext context)
    {
        if (!await IsPresentAsync(context).ConfigureAwait(false))
            return null;

        // The body arrives in small segments, so that only the requests that are being parsed hold a large array.
        Pipe received = new(Unlimited);
        Stream json = JsonOf(context);
        await using (json.ConfigureAwait(false))
            await json.CopyToAsync(received.Writer, context.RequestAborted).ConfigureAwait(false);
        await received.Writer.CompleteAsync().ConfigureAwait(false);
        ReadOnlySequence<byte> bytes = (await received.Reader.ReadAsync(context.RequestAborted).ConfigureAwait(false))
            .Buffer;
        if (bytes.Length > Array.MaxLength)
            throw new BadHttpRequestException("The request body is too large.", StatusCodes.Status413PayloadTooLarge);

        byte[] body = bytes.ToArray();
        await received.Reader.CompleteAsync().ConfigureAwait(false);
        return body.AsMemory(body.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0);
    }

    /// <summary>Reads the body as an object of a type. Returns null if there is no body.</summary>
    internal static async Task<object?> ReadAsync(HttpContext context, JsonTypeInfo type)
    {
        // Reading a stream would hold pooled buffers of three times the longest value. With a pipe, converters that
        // ignore Utf8JsonReader.HasValueSequence would read empty values.
        if (await ReadBytesAsync(context).ConfigureAwait(false) is not { } json)
            return null;

        try
        {
            return JsonSerializer.Deserialize(json.Span, type)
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

        Stream body = context.Request.BodyReader.AsStream(leaveOpen: true);
        MediaTypeHeaderValue type = MediaTypeHeaderValue.Parse(context.Request.ContentType);
        if (!type.Charset.HasValue)
            return body;
        try
        {
            var encoding = Encoding.GetEncoding(HeaderUtilities.RemoveQuotes(type.Charset).ToString());
            return encoding.CodePage == Encoding.UTF8.CodePage
                ? body
                : Encoding.CreateTranscodingStream(body, encoding, Encoding.UTF8);
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            throw ContentTypeError.UnsupportedCharset(context);
        }
    }
}
