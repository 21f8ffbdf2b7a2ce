using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting.Transport;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Raft.Hosting;

/// <summary>
/// A certificate loaded from PEM files. After you replace the files, new connections use the new certificate.
/// </summary>
/// <remarks>
/// The node reads the files for each new connection, so you can replace them in any way, such as by changing a symbolic
/// link. If the files cannot be read or the key does not match the certificate, the node keeps the previous certificate
/// and logs a warning.
/// </remarks>
public sealed class CertificateFile
{
    private readonly string _path;
    private readonly string _keyPath;
    private readonly Lock _gate = new();

    // The server does not provide the caller's address when it validates a certificate.
    private readonly AsyncLocal<string?> _caller = new();
    private LoadedCertificate _certificate;
    private ILogger _logger = NullLogger.Instance;
    private LogThrottle? _logThrottle;

    /// <summary>Reads the certificate.</summary>
    /// <param name="path">The file that contains the certificate, followed by its intermediate certificates.</param>
    /// <param name="keyPath">The private key file, which must not be password-protected.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="CryptographicException">
    /// A file is not in PEM format, or the key does not match the certificate.
    /// </exception>
    public CertificateFile(string path, string keyPath)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        ArgumentException.ThrowIfNullOrEmpty(keyPath);
        _path = path;
        _keyPath = keyPath;
        _certificate = LoadedCertificate.From(ReadText(path), ReadText(keyPath));
    }

    /// <summary>The certificate currently in the files, including its private key. Do not dispose it.</summary>
    public X509Certificate2 Current => Load().TargetCertificate;

    /// <summary>
    /// Configures a server to present this certificate and its intermediate certificates. If the server rejects a
    /// client certificate, the node logs a warning.
    /// </summary>
    /// <param name="https">The server's HTTPS options, for example from <c>ConfigureHttpsDefaults</c>.</param>
    public void ApplyTo(HttpsConnectionAdapterOptions https)
    {
        ArgumentNullException.ThrowIfNull(https);

        // The server requires a selector, but a selected certificate would be sent without the intermediate ones.
        https.ServerCertificateSelector = (_, _) => Current;
        https.OnAuthenticate += (connection, options) =>
        {
            _caller.Value = (connection.RemoteEndPoint as IPEndPoint)?.Address.ToString();
            options.ServerCertificateSelectionCallback = null;
            options.ServerCertificateContext = Load();
        };

        // Without this, the server rejects a caller without logging a warning, and closes the connection silently.
        Func<X509Certificate2, X509Chain?, SslPolicyErrors, bool>? validate = https.ClientCertificateValidation;
        https.ClientCertificateValidation = (certificate, chain, errors) =>
            (validate?.Invoke(certificate, chain, errors) ?? errors == SslPolicyErrors.None)
            || LogRefusal(certificate, CertificateProblems.Find(certificate, chain, errors));
    }

    /// <summary>Sets where problems with certificates are logged.</summary>
    internal void LogTo(ILogger logger, TimeProvider clock) =>
        (_logger, _logThrottle) = (logger, new LogThrottle(clock));

    private bool LogRefusal(X509Certificate2 certificate, CertificateProblem problem)
    {
        // The reason is always the same, so that a caller with many different certificates cannot fill the log.
        string caller = _caller.Value ?? "a local caller";
        if (_logThrottle?.ShouldLog(caller, "refused") == true)
            TransportLog.CallerCertificateRefused(_logger, caller, problem.Describe(certificate));
        return false;
    }

    // On Windows, File.ReadAllText would break a renewal that writes or deletes the file at the same time.
    private static string ReadText(string path)
    {
        using StreamReader reader = new(path, new FileStreamOptions { Share = FileShare.ReadWrite | FileShare.Delete });
        return reader.ReadToEnd();
    }

    private SslStreamCertificateContext Load()
    {
        lock (_gate)
        {
            try
            {
                string certificate = ReadText(_path);
                string key = ReadText(_keyPath);
                if (!_certificate.IsFrom(certificate, key))
                    _certificate = LoadedCertificate.From(certificate, key);
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException
                or CryptographicException or ArgumentException)
            {
                if (_logThrottle?.ShouldLog("file", problem.Message) == true)
                {
                    string previous = CertificateProblems.Describe(_certificate.Context.TargetCertificate);
                    TransportLog.CertificateNotRead(_logger, _path, previous, problem.Message);
                }
            }

            return _certificate.Context;
        }
    }

    private sealed class LoadedCertificate(string certificate, string key, SslStreamCertificateContext context)
    {
        public SslStreamCertificateContext Context => context;

        public static LoadedCertificate From(string certificate, string key)
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPem(certificate);
            if (chain.Count > 0)
                chain.RemoveAt(0);

            // Windows cannot use a key that was read from PEM for TLS, but it can use the same key from PKCS #12.
            using X509Certificate2 pem = X509Certificate2.CreateFromPem(certificate, key);
            X509Certificate2 usable =
                X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), password: null);
            return new LoadedCertificate(
                certificate, key, SslStreamCertificateContext.Create(usable, chain, offline: true));
        }

        public bool IsFrom(string newCertificate, string newKey) => newCertificate == certificate && newKey == key;
    }
}
