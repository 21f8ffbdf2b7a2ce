using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Unicode;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Forwarding;

/// <summary>Signs requests and responses between nodes, and verifies their signatures.</summary>
/// <remarks>
/// A signature is an HMAC-SHA256 with a key derived from the shared secret. A request's signature covers the digest of
/// its body, the process IDs of both nodes, and a counter. Each process chooses a random ID at startup. A captured
/// request therefore cannot be replayed: the same process remembers the counter, and a later process has another ID.
/// </remarks>
internal sealed class RequestSigner
{
    /// <summary>The header that carries the signature of a request or a rejection.</summary>
    public const string Header = "Catga-Proof";

    /// <summary>The recipient of a request that only asks for a node's process ID.</summary>
    public const string AnyRecipient = "any";

    /// <summary>The recipient of a request with which a stopping process asks for no further commands.</summary>
    public const string StopRecipient = "stopping";

    /// <summary>The length of every signature, in hexadecimal digits.</summary>
    public const int Length = 2 * HMACSHA256.HashSizeInBytes;

    // A header contains two process IDs, a counter, a digest and a signature.
    private const int MaxHeaderLength = 256;

    private readonly SigningKey _key;
    private readonly SigningKey? _secondaryKey;
    private readonly bool _isSecret;
    private readonly Func<X509Certificate2, bool>? _validateCertificate;
    private readonly TimeProvider _clock;
    private readonly ConcurrentDictionary<string, ReplayWindow> _senders = new(StringComparer.Ordinal);
    private long _counter;

    /// <summary>Derives the key.</summary>
    /// <param name="secret">The secret that the nodes share; null when they have none.</param>
    /// <param name="validateCertificate">
    /// Accepts the certificate of a node that sends a request over https; null when nodes show none.
    /// </param>
    /// <param name="clock">Tells which certificates have expired.</param>
    /// <param name="secondarySecret">Another secret that callers may use; null if there is none.</param>
    public RequestSigner(
        string? secret, Func<X509Certificate2, bool>? validateCertificate = null, TimeProvider? clock = null,
        string? secondarySecret = null)
    {
        _isSecret = secret is not null;
        _validateCertificate = validateCertificate;
        _clock = clock ?? TimeProvider.System;
        _key = new SigningKey(secret ?? "");
        _secondaryKey = secondarySecret is null ? null : new SigningKey(secondarySecret);
    }

    /// <summary>The random ID of this process.</summary>
    public string Number { get; } = RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>
    /// Returns the recipient of a request that only asks whether a node has this endpoint. That node rejects it with
    /// status 200. Other nodes reject it with 401.
    /// </summary>
    public static string RecipientAt(Uri endpoint) => "at-" + Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(Endpoints.Format(endpoint))).AsSpan(0, 16));

    /// <summary>Signs a request that this node sends.</summary>
    /// <param name="recipient">The process ID of the receiving node.</param>
    /// <param name="body">The body.</param>
    /// <returns>The value of the header.</returns>
    public string SignRequest(string recipient, ReadOnlySpan<byte> body)
    {
        Span<byte> header = stackalloc byte[MaxHeaderLength];
        Span<byte> digest = stackalloc byte[Length];
        Hash(body, digest);
        long counter = Interlocked.Increment(ref _counter);
        if (!Utf8.TryWrite(
            header[..^(Length + 1)],
            CultureInfo.InvariantCulture,
            $"{recipient} {Number} {counter} {digest}",
            out int end))
        {
            throw new ArgumentException("The recipient's number is too long.", nameof(recipient));
        }

        _key.Sign("request "u8, header[..end], header.Slice(end + 1, Length));
        header[end] = (byte)' ';
        return Encoding.UTF8.GetString(header[..(end + 1 + Length)]);
    }

    /// <summary>Authenticates a request before its body is read.</summary>
    /// <param name="context">The request.</param>
    /// <param name="request">The signed fields; null if the sender is not a node of this cluster.</param>
    /// <returns>Why the request is rejected; null if a node sent it.</returns>
    public string? Check(HttpContext context, out SignedRequest? request)
    {
        request = null;
        bool needsCertificate = context.Request.IsHttps && _validateCertificate is not null;
        if (needsCertificate && PeerCertificates.Refuse(context, _validateCertificate!, _clock) is { } refusal)
            return refusal;

        if (!_isSecret && !needsCertificate)
            return "this node has no Cluster:Secret, and the request has no client certificate";

        return Verify(context.Request.Headers[Header].ToString(), out request);
    }

    /// <summary>Authenticates a request that did not arrive over HTTP, so only the secret can be used.</summary>
    public string? Check(string header, out SignedRequest? request)
    {
        request = null;
        return _isSecret ? Verify(header, out request) : "this node has no Cluster:Secret";
    }

    private string? Verify(string text, out SignedRequest? request)
    {
        request = null;
        Span<byte> header = stackalloc byte[MaxHeaderLength];
        Span<Range> words = stackalloc Range[6];
        if (text.AsSpan().Split(words, ' ') != 5 || Ascii.FromUtf16(text, header, out _) != OperationStatus.Done)
            return "its signature is invalid";

        bool isSecondary = !_key.HasSigned("request "u8, header[..words[3].End], header[words[4]]);
        if (isSecondary && _secondaryKey?.HasSigned("request "u8, header[..words[3].End], header[words[4]]) != true)
            return "its signature is invalid";

        long counter = long.Parse(header[words[2]], CultureInfo.InvariantCulture);
        request = new SignedRequest(
            text[words[0]], text[words[1]], counter, text[words[3]], text[words[4]], isSecondary);
        return null;
    }

    /// <summary>Whether a body matches the signed digest of its request.</summary>
    public static bool MatchesDigest(SignedRequest request, ReadOnlySpan<byte> body)
    {
        Span<byte> digest = stackalloc byte[Length];
        Hash(body, digest);
        return Ascii.Equals(digest, request.Digest);
    }

    /// <summary>Whether this node sees a request for the first time.</summary>
    public bool IsNew(SignedRequest request) =>
        _senders.GetOrAdd(request.Sender, static _ => new ReplayWindow()).TryPass(request.Counter);

    /// <summary>Signs a response with the secret of its request, which may be the caller's only one.</summary>
    /// <param name="request">The request.</param>
    /// <param name="answer">The response.</param>
    /// <param name="proof">Receives the signature, which has <see cref="Length"/> bytes.</param>
    public void SignResponse(SignedRequest request, ReadOnlySpan<byte> answer, Span<byte> proof) =>
        SignResponse(request.UsesSecondarySecret ? _secondaryKey! : _key, request.Proof, answer, proof);

    /// <summary>Returns the signature that a response to this node's request must have.</summary>
    public string SignResponse(string requestProof, ReadOnlySpan<byte> answer)
    {
        Span<byte> proof = stackalloc byte[Length];
        SignResponse(_key, requestProof, answer, proof);
        return Encoding.ASCII.GetString(proof);
    }

    /// <summary>Whether a node of this cluster signed this response to this request.</summary>
    public bool VerifyResponse(string requestProof, ReadOnlySpan<byte> answer, ReadOnlySpan<byte> proof)
    {
        Span<byte> expected = stackalloc byte[Length];
        SignResponse(_key, requestProof, answer, expected);
        return CryptographicOperations.FixedTimeEquals(expected, proof);
    }

    /// <summary>Signs a rejection, which confirms that nothing ran and contains this process's ID.</summary>
    /// <returns>The value of the header.</returns>
    private string SignRefusal(SignedRequest request, int status)
    {
        Span<byte> proof = stackalloc byte[Length];
        SignResponse(request, Encoding.ASCII.GetBytes($"{status} {Number}"), proof);
        return $"{Number} {Encoding.ASCII.GetString(proof)}";
    }

    /// <summary>Rejects a request that is meant for another process, and returns this process's ID.</summary>
    public void RefuseRecipient(HttpContext context, SignedRequest request)
    {
        // Asking for the ID is not a mistake, so status 200 keeps an error out of the sender's trace.
        Refuse(context, request, request.Recipient == AnyRecipient
            ? StatusCodes.Status200OK
            : StatusCodes.Status401Unauthorized);
    }

    /// <summary>Writes a signed response that confirms that no part of the request ran.</summary>
    public void Refuse(HttpContext context, SignedRequest request, int status)
    {
        context.Response.StatusCode = status;
        context.Response.ContentLength = 0;
        context.Response.Headers[Header] = SignRefusal(request, status);
    }

    /// <summary>Reads the other node's process ID from a rejection.</summary>
    /// <returns>The ID; null if the response is not a rejection or its signature is invalid.</returns>
    public string? ReadRefusal(HttpResponseMessage response, string requestProof) =>
        response.Headers.TryGetValues(Header, out IEnumerable<string>? values)
        && values.First().Split(' ') is [var number, var proof]
        && AreEqual(SignResponse(requestProof, Encoding.ASCII.GetBytes($"{(int)response.StatusCode} {number}")), proof)
            ? number
            : null;

    /// <summary>Compares two signatures in constant time.</summary>
    private static bool AreEqual(string expected, string given) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(expected.AsSpan()), MemoryMarshal.AsBytes(given.AsSpan()));

    private static void Hash(ReadOnlySpan<byte> text, Span<byte> hexadecimal)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text, digest);
        Convert.TryToHexStringLower(digest, hexadecimal, out _);
    }

    private static void SignResponse(SigningKey key, string requestProof, ReadOnlySpan<byte> answer, Span<byte> proof)
    {
        Span<byte> head = stackalloc byte[MaxHeaderLength];
        Utf8.TryWrite(head, CultureInfo.InvariantCulture, $"answer {requestProof} ", out int length);
        key.Sign(head[..length], answer, proof);
    }

    /// <summary>Accepts each counter value of one sender once. Requests may arrive out of order.</summary>
    private sealed class ReplayWindow
    {
        // A request this far behind the newest one is rejected. At 10,000 requests per second, that is 6 seconds.
        private const int Length = 64 * 1024;
        private const int BitsPerWord = 64;

        private readonly ulong[] _seenBits = new ulong[Length / BitsPerWord];
        private long _newest;

        public bool TryPass(long counter)
        {
            lock (_seenBits)
            {
                if (counter <= _newest - Length)
                    return false;

                // The bits between the newest counter and this one still belong to much older counters.
                for (long next = Math.Max(_newest, counter - Length) + 1; next <= counter; next++)
                    WordOf(next) &= ~BitOf(next);
                _newest = Math.Max(_newest, counter);
                bool isNew = (WordOf(counter) & BitOf(counter)) == 0;
                WordOf(counter) |= BitOf(counter);
                return isNew;
            }
        }

        private ref ulong WordOf(long counter) => ref _seenBits[counter % Length / BitsPerWord];

        private static ulong BitOf(long counter) => 1UL << (int)(counter % BitsPerWord);
    }
}

/// <summary>The signed fields of a request.</summary>
/// <param name="Recipient">The process ID of the node that the request is meant for.</param>
/// <param name="Sender">The process ID of the node that sent it.</param>
/// <param name="Counter">Different for every request of the sender, and greater than zero.</param>
/// <param name="Digest">The digest of the body.</param>
/// <param name="Proof">The signature of the request, which the signatures of its responses also cover.</param>
/// <param name="UsesSecondarySecret">Whether the request is signed with the receiver's secondary secret.</param>
internal sealed record SignedRequest(
    string Recipient, string Sender, long Counter, string Digest, string Proof, bool UsesSecondarySecret = false);
