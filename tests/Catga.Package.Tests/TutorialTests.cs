using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Catga.Raft.Processes.Tests.Harness;

namespace Catga.Package.Tests;

[Trait("Suite", "Full")]
public sealed class TutorialTests(PackedCatga package)
{
    [Fact]
    public async Task The_steps_of_the_tutorial_lead_to_one_order_with_two_mails_although_a_replica_is_killed()
    {
        using FreshFolder folder = new();
        Tutorial tutorial = new(package, folder);
        IReadOnlyList<int> ports = FreePorts.Choose(2);

        // Only the ports differ, because other programs may use those of the tutorial on this machine.
        string output = await tutorial.RunAsync(Regex.Replace(
            tutorial.Steps,
            @"\b500[01]\b",
            port => $"{ports[port.Value == "5000" ? 0 : 1]}",
            RegexOptions.None,
            TimeSpan.FromMinutes(1)));

        string[] lines = output.Split('\n');
        string[] answers = [.. lines.Where(line => line.StartsWith('"'))];
        string[] lists = [.. lines.Where(line => line.StartsWith("[{", StringComparison.Ordinal))];
        Assert.True(answers.Length == 4 && lists.Length == 2, output);
        Assert.Contains("Passed!", output, StringComparison.Ordinal);
        Assert.Contains("\"status\":400", output, StringComparison.Ordinal);
        Assert.Contains("schedules: Shop.CountOrders", output, StringComparison.Ordinal);
        Assert.Equal((answers[0], answers[2]), (answers[1], answers[3]));
        Assert.Equal(["tea 0"], Describe(lists[0]));
        Assert.Equal(["coffee 2", "tea 0"], Describe(lists[1]));
        Assert.Equal(
            ["Catga.Service"],
            XElement.Load(Path.Combine(tutorial.Shop, "Shop", "Shop.csproj")).Descendants("PackageReference")
                .Select(each => (string)each.Attribute("Include")!)
                .Where(name => name.StartsWith("Catga", StringComparison.Ordinal)),
            StringComparer.Ordinal);
    }

    private static string[] Describe(string orders) =>
        [.. JsonNode.Parse(orders)!.AsArray().Select(order => $"{order!["item"]} {order["mails"]}")];
}
