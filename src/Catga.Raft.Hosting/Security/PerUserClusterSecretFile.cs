using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace Catga.Raft.Hosting.Security;

/// <summary>
/// The secret that all nodes of one user on one machine share if no secret is configured. The first node creates it in
/// a file that only this user can read.
/// </summary>
internal static partial class PerUserClusterSecretFile
{
    private const string FileName = "cluster-secret";
    private const int SecretBytes = 32;
    private const UnixFileMode OwnFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnFolder = OwnFile | UnixFileMode.UserExecute;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");

    /// <summary>The folder of the file, for the current user.</summary>
    public static string DefaultFolder => Path.Combine(
        Environment.GetEnvironmentVariable("CATGA_USER_FOLDER") is { Length: > 0 } chosen
            ? chosen
            : Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
        "catga");

    /// <summary>Reads the secret, or creates it. Several processes can call this at the same time.</summary>
    public static string ReadOrCreate(string folder)
    {
        string file = Path.Combine(folder, FileName);
        return Explained(file, () =>
        {
            if (!File.Exists(file))
                Create(folder, file);
            return ReadFile(file);
        });
    }

    /// <summary>Reads the secret that a node has created.</summary>
    public static string Read(string folder)
    {
        string file = Path.Combine(folder, FileName);
        return Explained(file, () => ReadFile(file));
    }

    // The file gets its name when it is complete and is never replaced, so all processes read the same secret.
    private static void Create(string folder, string file)
    {
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (OperatingSystem.IsWindows())
        {
            // On Windows, other users cannot read this folder.
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, OwnFolder);
            options.UnixCreateMode = OwnFile;
        }

        string draft = Path.Combine(folder, Path.GetRandomFileName());
        try
        {
            using (FileStream stream = new(draft, options))
            {
                stream.Write(Encoding.ASCII.GetBytes(
                    Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes))));
                stream.Flush(flushToDisk: true);
            }

            Publish(draft, file);
        }
        catch (IOException) when (File.Exists(file))
        {
            // Another process has created the file first, and its secret is used.
        }
        finally
        {
            SharingRetry.Unlogged.Run(draft, () => File.Delete(draft));
        }
    }

    // On Unix, File.Move looks for the file before it renames the temporary file, and another process can create the
    // file in between. A link is created only if the file does not exist. Some file systems do not support links.
    private static void Publish(string draft, string file)
    {
        if (OperatingSystem.IsWindows() || (Link(draft, file) != 0 && !File.Exists(file)))
            SharingRetry.Unlogged.Run(draft, () => File.Move(draft, file, overwrite: false));
    }

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string created);

    private static string ReadFile(string file)
    {
        using SafeFileHandle handle = SharingRetry.Unlogged.Run(file, () => File.OpenHandle(file));
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(handle) & ~OwnFile) != UnixFileMode.None)
            throw new InvalidDataException("Other users of this machine can read or change it.");

        byte[] text = new byte[(2 * SecretBytes) + 1];
        string secret = Encoding.ASCII.GetString(text, 0, RandomAccess.Read(handle, text, fileOffset: 0));
        return secret.Length == 2 * SecretBytes && !secret.AsSpan().ContainsAnyExcept(Digits)
            ? secret
            : throw new InvalidDataException(secret.Length == 0 ? "It is empty." : "It is damaged.");
    }

    private static string Explained(string file, Func<string> read)
    {
        const string Advice = "Set Cluster:Secret, with at least 16 characters and the same on all nodes";
        try
        {
            return read();
        }
        catch (InvalidDataException wrong)
        {
            throw new NodeStorageException(
                $"The secret in {file} cannot be trusted. {wrong.Message} Stop this user's nodes and delete the file: "
                + $"the next startup creates a new one. Or: {Advice}.", wrong);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new NodeStorageException(
                $"Cluster:Secret is not set, and the fallback secret file cannot be used: {failure.Message} "
                + $"{Advice}.", failure);
        }
    }
}

/// <summary>Finds the secret of a node for which no secret is configured.</summary>
internal static class DefaultSecret
{
    /// <summary>Returns the secret of the current user if the node listens on a loopback address only.</summary>
    /// <returns>Null if other machines can reach the node, or if certificates identify the nodes.</returns>
    /// <exception cref="Storage.NodeStorageException">The secret cannot be stored or read safely.</exception>
    public static string? Find(Uri? local, PeerTlsOptions tls) =>
        local is { IsAbsoluteUri: true } && Loopback.IsLocalHost(local.Host) && !IsReplacedByTls(local, tls)
            ? PerUserClusterSecretFile.ReadOrCreate(PerUserClusterSecretFile.DefaultFolder)
            : null;

    /// <summary>Returns true if both sides identify themselves with certificates, which replaces the secret.</summary>
    public static bool IsReplacedByTls(Uri local, PeerTlsOptions tls) =>
        local.Scheme == Uri.UriSchemeHttps && tls.ValidateClient is not null;
}
