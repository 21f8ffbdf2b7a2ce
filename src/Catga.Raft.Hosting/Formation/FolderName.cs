using System.Globalization;
using System.Text;

namespace Catga.Raft.Hosting.Formation;

/// <summary>Converts the name of a node to a folder name. Different names always give different folders.</summary>
internal static class FolderName
{
    // These characters work in every file system. Capital letters are escaped, because some file systems ignore case.
    private const string Plain = "abcdefghijklmnopqrstuvwxyz0123456789-_.";

    // The longest name must stay below the limit of file systems, which is 255 bytes.
    private const int MaxPlainLength = 80;

    /// <summary>Returns the full path of a node's folder.</summary>
    public static string PathIn(string statePath, NodeId node) => Path.GetFullPath(Path.Combine(statePath, Of(node)));

    public static string Of(NodeId node)
    {
        StringBuilder name = new();
        byte[] letters = Encoding.UTF8.GetBytes(node.Value);
        for (int i = 0; i < letters.Length; i++)
        {
            bool isAtAnEnd = i == 0 || i == letters.Length - 1;
            if (Plain.Contains((char)letters[i]) && (letters[i] != '.' || !isAtAnEnd))
                name.Append((char)letters[i]);
            else
                name.Append(CultureInfo.InvariantCulture, $"%{letters[i]:x2}");
        }

        if (name.Length <= MaxPlainLength)
            return name.Length == 0 ? "%" : name.ToString();

        byte[] digest = System.Security.Cryptography.SHA256.HashData(letters);
        return $"{name.ToString(0, MaxPlainLength)}%%{Convert.ToHexStringLower(digest.AsSpan(0, 16))}";
    }
}
