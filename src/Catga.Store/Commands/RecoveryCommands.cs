using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Identity;
using Catga.Store.Recovery;

namespace Catga.Store.Commands;

/// <summary>
/// The commands <c>backup</c>, <c>restore</c>, and <c>recover</c> from one remaining node. See docs/guides/backup.md.
/// </summary>
internal static class RecoveryCommands
{
    // The error for an unknown option does not list this one. Only the error that it overrides mentions it.
    private const string Force = "--force";

    internal static async Task<CommandResult> BackUpAsync(string[] arguments, NodeSettings settings)
    {
        CatgaResult<CommandOptions> read = CommandOptions.Read(arguments, "--from", "--to");
        if (!read.TryGetValue(out CommandOptions? options, out CatgaError? mistake))
            return mistake;
        if (!options.Address("--from").TryGetValue(out Uri? node, out mistake))
            return mistake;
        if ((node ?? settings.Address) is not { } address)
            return CommandOptions.Missing("--from");
        if (options["--to"] is not { } file)
            return CommandOptions.Missing("--to");

        BackupDescription backup =
            await StoreRecovery.DownloadBackupAsync(address, file, settings.Secret).ConfigureAwait(false);
        return CommandResult.Success($"Backed up the cluster {backup.Cluster} up to entry {backup.Index} to {file}.");
    }

    internal static async Task<CommandResult> RestoreAsync(string[] arguments, NodeSettings settings)
    {
        CatgaResult<CommandOptions> read = CommandOptions.Read(
            WithoutForce(arguments), "--backup", "--data", "--url", "--node-id", "--members");
        if (!read.TryGetValue(out CommandOptions? options, out CatgaError? mistake))
            return mistake;
        if (options["--backup"] is not { } backup)
            return CommandOptions.Missing("--backup");
        if (!PlanOf(options, settings).TryGetValue(out RecoveryPlan? plan, out mistake))
            return mistake;
        if (plan.LocalEndpoint is null)
            return CommandOptions.Missing("--url");
        if (!arguments.Contains(Force)
            && await FindRunningAsync(FormerMemberAddressReader.OfBackup(backup), plan, settings).ConfigureAwait(false)
                is { } running)
        {
            return CommandResult.Failure(running);
        }

        RecoveredNode node = StoreRecovery.Restore(backup, plan);
        return CommandResult.Success($"{Describe(node)} Data written after entry {node.StateIndex} is not included.");
    }

    internal static async Task<CommandResult> RecoverAsync(string[] arguments, NodeSettings settings)
    {
        CatgaResult<CommandOptions> read =
            CommandOptions.Read(WithoutForce(arguments), "--data", "--url", "--node-id", "--members");
        if (!read.TryGetValue(out CommandOptions? options, out CatgaError? mistake))
            return mistake;

        // Another folder can contain the state of another node, whose name and address are stored there.
        NodeSettings known = options["--data"] is null ? settings : new NodeSettings();
        if (!PlanOf(options, known).TryGetValue(out RecoveryPlan? plan, out mistake))
            return mistake;
        if (!arguments.Contains(Force)
            && await FindRunningAsync(FormerMemberAddressReader.OfSurvivor(plan), plan, settings).ConfigureAwait(false)
                is { } running)
        {
            return CommandResult.Failure(running);
        }

        RecoveredNode node = StoreRecovery.RecoverSurvivor(plan);
        string kept = node.KeptFolder is { } folder ? $" The original folder is kept at {folder}." : "";
        return CommandResult.Success(
            $"{Describe(node)} It contains all of this node's data, up to entry {node.StateIndex}.{kept}");
    }

    // Also checks the new node's address, because another node may be running there.
    private static Task<string?> FindRunningAsync(
        IEnumerable<Uri> formerMembers, RecoveryPlan plan, NodeSettings settings) =>
        OldClusterNodeProbe.FindAsync(
            plan.LocalEndpoint is { } own ? formerMembers.Append(own) : formerMembers, settings.Secret);

    private static string[] WithoutForce(string[] arguments) => [.. arguments.Where(argument => argument != Force)];

    private static CatgaResult<RecoveryPlan> PlanOf(CommandOptions options, NodeSettings settings)
    {
        if (!options.Address("--url").TryGetValue(out Uri? url, out CatgaError? mistake))
            return mistake;
        if (!options.Addresses("--members").TryGetValue(out IReadOnlyList<Uri>? members, out mistake))
            return mistake;
        if ((options["--data"] ?? settings.StatePath) is not { } statePath)
            return CommandOptions.Missing("--data");

        // The name in the settings belongs to the address in the settings.
        url ??= settings.Address;
        string? name = options["--node-id"] ?? (url == settings.Address ? settings.NodeId : null);
        return new RecoveryPlan
        {
            StatePath = statePath,
            LocalEndpoint = url,
            NodeId = name is null ? null : new NodeId(name),
            Members = members,
        };
    }

    private static string Describe(RecoveredNode node) =>
        $"{node.Node} is the first node of the cluster {node.Cluster}, formed from {node.Former}, in {node.Folder}. "
        + "Start it, and then start the other nodes with empty folders.";
}
