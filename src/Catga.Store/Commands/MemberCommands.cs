using System.Globalization;
using Catga.Cluster;

namespace Catga.Store.Commands;

/// <summary>
/// The commands <c>members</c>, <c>members add URL</c> and <c>members remove NAME</c>. See
/// docs/guides/cluster-members.md.
/// </summary>
internal static class MemberCommands
{
    internal static async Task<CommandResult> RunAsync(string[] arguments, NodeSettings settings)
    {
        (string? action, string member, string[] rest) = arguments switch
        {
            ["add" or "remove", var name, .. var following] when !name.StartsWith('-') =>
                (arguments[0], name, following),
            _ => (null, "", arguments),
        };
        if (rest is [var first, ..] && !first.StartsWith('-'))
        {
            return CatgaError.Invalid(
                "The commands are members, members add URL and members remove NAME, each with the --node URL option.");
        }

        if (action == "add" && CommandOptions.ParseAddress(member) is null)
        {
            return CatgaError.Invalid(
                $"members add requires an address such as http://localhost:5003, but the value is \"{member}\".");
        }

        if (!NodeAddressOption.Read(rest, settings).TryGetValue(out Uri? node, out CatgaError? mistake))
            return mistake;

        using MembershipClient client = new(node, settings.Secret);
        CatgaResult<IReadOnlyList<ClusterMember>> answer = action switch
        {
            "add" => await client.AddAsync(member).ConfigureAwait(false),
            "remove" => await client.RemoveAsync(member).ConfigureAwait(false),
            _ => await client.GetMembersAsync().ConfigureAwait(false),
        };
        return answer.TryGetValue(out IReadOnlyList<ClusterMember>? members, out CatgaError? refusal)
            ? CommandResult.Success(members.Select(Describe))
            : CommandResult.Failure(refusal.Message);
    }

    private static string Describe(ClusterMember member)
    {
        string role = member.Role switch
        {
            MemberRole.CatchingUp => "catching up",
            _ => member.Role.ToString().ToLower(CultureInfo.InvariantCulture),
        };
        string metadata = string.Concat(member.Metadata.Select(pair => $"  {pair.Key}={pair.Value}"));
        string connection = member.IsHealthy ? "" : "  not connected";
        return $"{member.NodeId ?? "(no node has responded)"}  {member.Endpoint}  {role}{connection}{metadata}";
    }
}
