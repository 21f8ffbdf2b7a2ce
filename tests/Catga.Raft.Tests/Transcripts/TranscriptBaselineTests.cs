using System.Runtime.CompilerServices;
using Catga.Raft.Tests.Paper;

namespace Catga.Raft.Tests.Transcripts;

/// <summary>
/// Compares typical scenarios with readable transcript files. To update the files, set CATGA_REWRITE_TRANSCRIPTS=1 and
/// review the differences.
/// </summary>
public sealed class TranscriptBaselineTests
{
    [Fact]
    public void An_election_matches_its_transcript()
    {
        ScriptedCluster cluster = new("abc");
        cluster.TimeOut("a");
        cluster.Talk("abc");
        cluster.Heartbeat("a");
        cluster.Talk("abc");

        Compare("election.txt", cluster.Told);
    }

    [Fact]
    public void A_lagging_follower_matches_its_transcript()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Elect("a", "bc");
        cluster.Propose("a");
        cluster.Propose("a");
        cluster.Talk("ab");
        cluster.Lose();
        cluster.Heartbeat("a");
        cluster.Talk("abc");
        cluster.Heartbeat("a");
        cluster.Talk("abc");

        Compare("lagging-follower.txt", cluster.Told);
    }

    [Fact]
    public void A_leadership_transfer_matches_its_transcript()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Elect("a", "bc");
        cluster.Step("a", new RaftInput.TransferLeadership(cluster.Now, Id: 1, ScriptedCluster.Member("b")));
        cluster.Talk("abc");

        Compare("hand-over.txt", cluster.Told);
    }

    private static void Compare(string file, string told, [CallerFilePath] string here = "")
    {
        if (Environment.GetEnvironmentVariable("CATGA_REWRITE_TRANSCRIPTS") == "1")
            File.WriteAllText(Path.Combine(Path.GetDirectoryName(here)!, file), told);
        else
            Assert.Equal(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Transcripts", file)), told);
    }
}
