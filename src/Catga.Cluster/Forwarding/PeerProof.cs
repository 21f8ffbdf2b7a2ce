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

/// <summary>Proves that a request, or the answer to it, was written by a node of this cluster.</summary>
/// <remarks>
/// A proof is an HMAC-SHA256 under a key that is derived from the shared secret. The proof of a request covers the
/// digest of its body, the numbers of both nodes, and a counter. Each node draws its number when it starts. A request
/// that somebody has recorded is therefore useless: the same process remembers the counter, and a process that was
/// started later has another number.
/// </remarks>
internal sealed class PeerProof
{
    /// <summary>The header that carries the proof of a request, and of a refusal.</summary>
    public const string Header = "Catga-Proof";

    /// <summary>
    /// The recipient of a request that only asks for the number of a node. Nodes of earlier versions refuse it like any
    /// other wrong number, and the refusal contains their number too.
    /// </summary>
    public const string AnyRecipient = "any";

    /// <summary>The length of every proof, in hexadecimal digits.</summary>
    public const int Length = 2 * HMACSHA256.HashSizeInBytes;

    // A header has two numbers, a counter, a digest and a proof.
    private const int LongestHeader = 256;

    private readonly byte[] _key;
    private readonly bool _isSecret;
    private readonly Func<X509Certificate2, bool>? _validateCertificate;
    private readonly TimeProvider _clock;
    private readonly ConcurrentQueue<IncrementalHash> _idleHashes = [];
    private readonly ConcurrentDictionary<string, ReplayWindow> _senders = new(StringComparer.Ordinal);
    private long _counter;

    /// <summary>Derives the key.</summary>
    /// <param name="secret">The secret that the nodes share; null when they have none.</param>
    /// <param name="validateCertificate">
    /// Accepts the certificate of a node that sends a request over https; null when nodes show none.
    /// </param>
    /// <param name="clock">Tells which certificates have expired.</param>
    public PeerProof(
        string? secret, Func<X509Certificate2, bool>? validateCertificate = null, TimeProvider? clock = null)
    {
        _isSecret = secret is not null;
        _validateCertificate = validateCertificate;
        _clock = clock ?? TimeProvider.System;
        _key = HKDF.DeriveKey(
            HashAlgorithmName.SHA256,
            Encoding.UTF8.GetBytes(secret ?? ""),
            HMACSHA256.HashSizeInBytes,
            info: "catga requests 1"u8.ToArray());
    }

    /// <summary>The random number of this process.</summary>
    public string Number { get; } = RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>Proves a request that this node sends.</summary>
    /// <param name="recipient">The number of the node that gets it.</param>
    /// <param name="body">The body.</param>
    /// <returns>The value of the header.</returns>
    public string SignRequest(string recipient, ReadOnlySpan<byte> body)
    {
        Span<byte> header = stackalloc byte[LongestHeader];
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

        Sign("request "u8, header[..end], header.Slice(end + 1, Length));
        header[end] = (byte)' ';
        return Encoding.UTF8.GetString(header[..(end + 1 + Length)]);
    }

    /// <summary>Checks who sent a request, before anything of its body is read.</summary>
    /// <param name="context">The request.</param>
    /// <param name="request">What the proof covers; null when the sender is no node.</param>
    /// <returns>Why the request is refused; null when a node sent it.</returns>
    public string? Check(HttpContext context, out ProvedRequest? request)
    {
        request = null;
        bool needsCertificate = context.Request.IsHttps && _validateCertificate is not null;
        if (needsCertificate && PeerCertificates.Refuse(context, _validateCertificate!, _clock) is { } refusal)
            return refusal;

        if (!_isSecret && !needsCertificate)
            return "this node has no Cluster:Secret, and the request has no client certificate";

        return Verify(context.Request.Headers[Header].ToString(), out request);
    }

    /// <summary>Checks who sent a request that did not arrive as HTTP, so that only the secret can prove it.</summary>
    public string? Check(string header, out ProvedRequest? request)
    {
        request = null;
        return _isSecret ? Verify(header, out request) : "this node has no Cluster:Secret";
    }

    private string? Verify(string text, out ProvedRequest? request)
    {
        request = null;
        Span<byte> header = stackalloc byte[LongestHeader];
        Span<byte> expected = stackalloc byte[Length];
        Span<Range> words = stackalloc Range[6];
        if (text.AsSpan().Split(words, ' ') != 5 || Ascii.FromUtf16(text, header, out _) != OperationStatus.Done)
            return "its signature is invalid";

        Sign("request "u8, header[..words[3].End], expected);
        if (!CryptographicOperations.FixedTimeEquals(expected, header[words[4]]))
            return "its signature is invalid";

        long counter = long.Parse(header[words[2]], CultureInfo.InvariantCulture);
        request = new ProvedRequest(text[words[0]], text[words[1]], counter, text[words[3]], text[words[4]]);
        return null;
    }

    /// <summary>Whether a body is the one that the proof of its request covers.</summary>
    public static bool Covers(ProvedRequest request, ReadOnlySpan<byte> body)
    {
        Span<byte> digest = stackalloc byte[Length];
        Hash(body, digest);
        return Ascii.Equals(digest, request.Digest);
    }

    /// <summary>Whether this node sees a request for the first time.</summary>
    public bool IsNew(ProvedRequest request) =>
        _senders.GetOrAdd(request.Sender, static _ => new ReplayWindow()).TryPass(request.Counter);

    /// <summary>Proves an answer to a request.</summary>
    /// <param name="requestProof">The proof of the request: the last word of its header.</param>
    /// <param name="answer">The answer.</param>
    /// <param name="proof">Gets the proof, which has <see cref="Length"/> bytes.</param>
    public void SignAnswer(string requestProof, ReadOnlySpan<byte> answer, Span<byte> proof)
    {
        Span<byte> head = stackalloc byte[LongestHeader];
        Utf8.TryWrite(head, CultureInfo.InvariantCulture, $"answer {requestProof} ", out int length);
        Sign(head[..length], answer, proof);
    }

    /// <summary>Returns the proof of an answer as text.</summary>
    public string SignAnswer(string requestProof, ReadOnlySpan<byte> answer)
    {
        Span<byte> proof = stackalloc byte[Length];
        SignAnswer(requestProof, answer, proof);
        return Encoding.ASCII.GetString(proof);
    }

    /// <summary>Whether a node has given this answer to this request.</summary>
    public bool IsAnswer(string requestProof, ReadOnlySpan<byte> answer, ReadOnlySpan<byte> proof)
    {
        Span<byte> expected = stackalloc byte[Length];
        SignAnswer(requestProof, answer, expected);
        return CryptographicOperations.FixedTimeEquals(expected, proof);
    }

    /// <summary>Proves that nothing of a request was executed, and names the number of this process.</summary>
    /// <returns>The value of the header.</returns>
    private string SignRefusal(string requestProof, int status) =>
        $"{Number} {SignAnswer(requestProof, Encoding.ASCII.GetBytes($"{status} {Number}"))}";

    /// <summary>Answers a request for another process with the number of this one.</summary>
    public void RefuseRecipient(HttpContext context, ProvedRequest request)
    {
        // A sender that only asks for the number has made no mistake, and its trace shows no error.
        Refuse(context, request, request.Recipient == AnyRecipient
            ? StatusCodes.Status200OK
            : StatusCodes.Status401Unauthorized);
    }

    /// <summary>Answers that nothing of a request was executed.</summary>
    public void Refuse(HttpContext context, ProvedRequest request, int status)
    {
        context.Response.StatusCode = status;
        context.Response.ContentLength = 0;
        context.Response.Headers[Header] = SignRefusal(request.Proof, status);
    }

    /// <summary>Reads a response that contains no answers, but the number of the other process.</summary>
    /// <returns>The number; null when the response is not such a one, or not proved.</returns>
    public string? ReadRefusal(HttpResponseMessage response, string requestProof) =>
        response.Headers.TryGetValues(Header, out IEnumerable<string>? values)
        && values.First().Split(' ') is [var number, var proof]
        && AreEqual(SignAnswer(requestProof, Encoding.ASCII.GetBytes($"{(int)response.StatusCode} {number}")), proof)
            ? number
            : null;

    /// <summary>Compares two proofs in a time that does not depend on where they differ.</summary>
    private static bool AreEqual(string expected, string given) => CryptographicOperations.FixedTimeEquals(
        MemoryMarshal.AsBytes(expected.AsSpan()), MemoryMarshal.AsBytes(given.AsSpan()));

    private static void Hash(ReadOnlySpan<byte> text, Span<byte> hexadecimal)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text, digest);
        Convert.TryToHexStringLower(digest, hexadecimal, out _);
    }

    // Preparing a keyed hash takes longer than hashing a short text, so prepared ones are used again.
    private void Sign(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, Span<byte> hexadecimal)
    {
        if (!_idleHashes.TryDequeue(out IncrementalHash? hash))
            hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key);
        Span<byte> proof = stackalloc byte[HMACSHA256.HashSizeInBytes];
        hash.AppendData(head);
        hash.AppendData(body);
        hash.GetHashAndReset(proof);
        _idleHashes.Enqueue(hash);
        Convert.TryToHexStringLower(proof, hexadecimal, out _);
    }

    /// <summary>Lets each counter of one sender pass once. Requests may overtake each other.</summary>
    private sealed class ReplayWindow
    {
        // A request that is older than so many others is refused. At 10,000 requests per second, these are 6 seconds.
        private const int Length = 64 * 1024;
        private const int BitsPerWord = 64;

        private readonly ulong[] _seen = new ulong[Length / BitsPerWord];
        private long _newest;

        public bool TryPass(long counter)
        {
            lock (_seen)
            {
                if (counter <= _newest - Length)
                    return false;

                // The places between the newest counter and this one still belong to much older counters.
                for (long next = Math.Max(_newest, counter - Length) + 1; next <= counter; next++)
                    WordOf(next) &= ~BitOf(next);
                _newest = Math.Max(_newest, counter);
                bool isNew = (WordOf(counter) & BitOf(counter)) == 0;
                WordOf(counter) |= BitOf(counter);
                return isNew;
            }
        }

        private ref ulong WordOf(long counter) => ref _seen[counter % Length / BitsPerWord];

        private static ulong BitOf(long counter) => 1UL << (int)(counter % BitsPerWord);
    }
}

/// <summary>What the proof of a request covers.</summary>
/// <param name="Recipient">The number of the node that the request is meant for.</param>
/// <param name="Sender">The number of the node that sent it.</param>
/// <param name="Counter">Different for every request of the sender, and greater than zero.</param>
/// <param name="Digest">The digest of the body.</param>
/// <param name="Proof">The proof itself. The answers to the request refer to it.</param>
internal sealed record ProvedRequest(string Recipient, string Sender, long Counter, string Digest, string Proof);
