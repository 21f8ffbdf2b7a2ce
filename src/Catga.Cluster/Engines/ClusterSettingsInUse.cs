namespace Catga.Cluster.Engines;

/// <summary>Knows which of the settings that depend on the engine the application has set.</summary>
internal sealed class ClusterSettingsInUse(IServiceProvider services)
{
    private readonly RaftClusterConfiguration _defaults = new();

    public RaftClusterConfiguration Values { get; } =
        services.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;

    public bool IsRegistered<TService>() =>
        services.GetService<IServiceProviderIsService>()?.IsService(typeof(TService)) == true;

    /// <summary>Whether a package reads a subsection of the cluster's settings.</summary>
    public bool IsRead(string name) => services.GetServices<Catga.Settings.SettingsSection>()
        .Any(section => section.Path == $"{RaftClusterConfiguration.SectionName}:{name}");

    /// <summary>Returns a limit if the application has registered this service.</summary>
    public IEnumerable<EngineLimit> Ignore<TService>(string? warning = null) =>
        IsRegistered<TService>() ? [new EngineLimit(typeof(TService).Name, warning)] : [];

    /// <summary>Returns a limit for each of these harmless settings that is in use.</summary>
    /// <param name="names">The names below the <c>Cluster</c> section.</param>
    public IEnumerable<EngineLimit> Ignore(params string[] names) =>
        names.Where(IsInUse).Select(name => new EngineLimit(PathOf(name)));

    /// <summary>Returns a limit with a warning if the setting is in use.</summary>
    public IEnumerable<EngineLimit> Warn(string name, string warning) =>
        IsInUse(name) ? [new EngineLimit(PathOf(name), warning)] : [];

    /// <summary>Returns a limit that fails the startup if the setting is in use.</summary>
    public IEnumerable<EngineLimit> Refuse(string name, string reason) =>
        Warn(name, reason).Select(limit => limit with { IsRefused = true });

    /// <summary>Works like <see cref="Ignore"/>, for settings whose values the engine has overwritten.</summary>
    public IEnumerable<EngineLimit> Overwrite(params string[] names) =>
        names.Where(IsConfigured).Select(name => new EngineLimit(PathOf(name)));

    private static string PathOf(string name) => $"{RaftClusterConfiguration.SectionName}:{name}";

    private IConfigurationSection? Find(string name) => services.GetService<IConfiguration>()?.GetSection(PathOf(name));

    private bool IsConfigured(string name) => Find(name).Exists();

    // The options include the values that were set in code.
    private bool IsInUse(string name) => name switch
    {
        "Members" => Values.Members.Count > 0,
        "NodeId" => Values.NodeId is not null,
        "ElectionTimeout" => Values.ElectionTimeout != _defaults.ElectionTimeout || IsConfigured(name),
        "HeartbeatInterval" => Values.HeartbeatInterval != _defaults.HeartbeatInterval || IsConfigured(name),
        "PersistentStatePath" => Values.PersistentStatePath is not null,
        "KeepMembersInMemory" => Values.KeepMembersInMemory,
        "JoinsExisting" => Values.JoinsExisting,
        "Standby" => Values.Standby,
        "Observer" => Values.Observer,
        "Metadata" => Values.Metadata.Count > 0,
        "AllowedNetworks" => Values.AllowedNetworks.Count > 0,
        "Membership:ReloadMembers" => Values.Membership.ReloadMembers,
        "Membership:DnsService" => Values.Membership.DnsService is not null,
        "Membership:CheckInterval" => Values.Membership.CheckInterval != _defaults.Membership.CheckInterval,
        "Membership:RemoveAfter" => Values.Membership.RemoveAfter != _defaults.Membership.RemoveAfter,
        "Membership:DemoteAfter" => Values.Membership.DemoteAfter is not null,
        "Membership:MinVoters" => Values.Membership.MinVoters != _defaults.Membership.MinVoters,
        "QuickTakeover" => bool.TryParse(Find(name)?.Value, out bool isOn) && isOn,
        _ => IsConfigured(name),
    };
}
