using System.Runtime.Versioning;
using Catga.Raft.Hosting.Security;
using Catga.Raft.Hosting.Storage;
using Catga.TestKit.Processes;

namespace Catga.Raft.Tests.Hosting.Security;

/// <summary>The secret that nodes share when none is configured.</summary>
public sealed class PerUserClusterSecretFileTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("catga-user-secret-").FullName;

    private string Folder => Path.Combine(_root, "catga");

    private string File => Path.Combine(Folder, "cluster-secret");

    public void Dispose() => TemporaryFolder.Delete(_root);

    [Fact]
    public void Nodes_that_start_at_the_same_moment_share_one_secret()
    {
        for (int start = 0; start < 50; start++)
        {
            StartTogether();
            TemporaryFolder.Delete(Folder);
        }
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public void Only_the_user_can_read_the_file()
    {
        PlatformSkip.SkipOnWindows("Windows has no Unix file modes.");

        PerUserClusterSecretFile.ReadOrCreate(Folder);

        const UnixFileMode ReadAndWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.Equal(ReadAndWrite, System.IO.File.GetUnixFileMode(File));
        Assert.Equal(ReadAndWrite | UnixFileMode.UserExecute, System.IO.File.GetUnixFileMode(Folder));
    }

    [Theory]
    [InlineData(UnixFileMode.GroupRead)]
    [InlineData(UnixFileMode.OtherRead)]
    [InlineData(UnixFileMode.GroupWrite)]
    [UnsupportedOSPlatform("windows")]
    public void A_file_that_other_users_can_read_or_change_is_rejected(UnixFileMode added)
    {
        PlatformSkip.SkipOnWindows("Windows has no Unix file modes.");
        PerUserClusterSecretFile.ReadOrCreate(Folder);
        System.IO.File.SetUnixFileMode(File, UnixFileMode.UserRead | UnixFileMode.UserWrite | added);

        NodeStorageException refused = Assert.Throws<NodeStorageException>(() => PerUserClusterSecretFile.ReadOrCreate(Folder));

        Assert.StartsWith(
            $"The secret in {File} cannot be trusted. Other users of this machine can read or change it. ",
            refused.Message, StringComparison.Ordinal);
        Assert.Contains("Set Cluster:Secret", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "It is empty.")]
    [InlineData("0123", "It is damaged.")]
    [InlineData("a secret that somebody has written by hand, with as many letters", "It is damaged.")]
    public void A_file_with_an_incomplete_secret_is_rejected(string text, string reason)
    {
        PerUserClusterSecretFile.ReadOrCreate(Folder);
        System.IO.File.WriteAllText(File, text);

        NodeStorageException refused = Assert.Throws<NodeStorageException>(() => PerUserClusterSecretFile.ReadOrCreate(Folder));

        Assert.Contains($"cannot be trusted. {reason} Stop this user's nodes", refused.Message, StringComparison.Ordinal);
        Assert.Equal(text, System.IO.File.ReadAllText(File));
    }

    [Fact]
    public void If_the_file_cannot_be_created_the_error_suggests_the_secret_setting()
    {
        System.IO.File.WriteAllText(Folder, "This is no folder.");

        NodeStorageException refused = Assert.Throws<NodeStorageException>(() => PerUserClusterSecretFile.ReadOrCreate(Folder));

        Assert.Contains("Set Cluster:Secret", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Reading_a_missing_secret_fails_and_creates_no_file()
    {
        NodeStorageException refused = Assert.Throws<NodeStorageException>(() => PerUserClusterSecretFile.Read(Folder));

        Assert.Contains("Set Cluster:Secret", refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder));
    }

    private void StartTogether()
    {
        using Barrier together = new(16);
        string[] secrets = new string[together.ParticipantCount];
        Thread[] nodes = [.. secrets.Select((_, node) => new Thread(() =>
        {
            together.SignalAndWait();
            secrets[node] = PerUserClusterSecretFile.ReadOrCreate(Folder);
        }))];

        foreach (Thread node in nodes)
            node.Start();
        foreach (Thread node in nodes)
            node.Join();

        string secret = Assert.Single(secrets.Distinct());
        Assert.Equal(64, secret.Length);
        Assert.Equal(secret, PerUserClusterSecretFile.Read(Folder));
        Assert.Equal([File], Directory.GetFiles(Folder));
    }
}
