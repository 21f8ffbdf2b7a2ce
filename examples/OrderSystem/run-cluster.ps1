<#
.SYNOPSIS
  Starts the order system on several nodes of this machine, waits until they have a leader, and says where they are.
.DESCRIPTION
  run-cluster.ps1 [-Engine E] [-Nodes N] [-BasePort P] [-Folder F]   starts; Ctrl+C stops them
  run-cluster.ps1 stop [-Folder F]                                   stops them from elsewhere
  The engine elects the leader: raft (the default), dotnext or database. With raft, the orders are in the replicated
  store. Otherwise, they are in a SQLite file, or in PostgreSQL if ConnectionStrings__Postgres has a connection string.
  -NoBuild starts what is already built.
  Logs, process ids and the state of the nodes are kept in the folder: the same nodes find their orders again.
  The nodes listen on localhost, on the ports from P on. Where Cluster__Members__0, Cluster__Members__1 and so on are
  set, the script starts a node at each of these addresses instead.
#>

# Use only ASCII in this file, and only the syntax and the .NET Framework APIs of Windows PowerShell 5.1.
[CmdletBinding()]
param(
    [ValidateSet('start', 'stop')] [string] $Command = 'start',
    [ValidateRange(1, 99)] [int] $Nodes = 3,
    [ValidateRange(1, 65000)] [int] $BasePort = 5000,
    [string] $Folder = [IO.Path]::Combine([IO.Path]::GetTempPath(), 'catga-order-system'),
    [switch] $NoBuild,
    [ValidateSet('raft', 'dotnext', 'database')] [string] $Engine = 'raft'
)

$ErrorActionPreference = 'Stop'
$readyWithinSeconds = 60

# The script uses .NET for files and processes, because cmdlets such as Start-Process treat brackets as wildcards.
# .NET does not know the current location of PowerShell, so it needs a full path.
$Folder = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Folder)

function Exit-WithError([string] $Message) {
    [Console]::Error.WriteLine($Message)
    exit 1
}

function Get-NodeFile([string] $Pattern) {
    if ([IO.Directory]::Exists($Folder)) { [IO.Directory]::GetFiles($Folder, $Pattern) }
}

# Closing the terminal leaves the ids behind, and the system reuses them. The start time identifies a node.
function Get-RunningNode {
    foreach ($file in Get-NodeFile 'node*.pid') {
        try {
            $process = [Diagnostics.Process]::GetProcessById([int][IO.File]::ReadAllText($file))
            $started = [long][IO.File]::ReadAllText([IO.Path]::ChangeExtension($file, 'started'))

            # On Linux, each reader computes a slightly different start time.
            $difference = $process.StartTime.ToUniversalTime().Ticks - $started
            if ([Math]::Abs($difference) -lt [TimeSpan]::TicksPerSecond) { $process }
        }
        catch { Write-Verbose "$file names no running node: $_" }
    }
}

function Stop-Node([Diagnostics.Process[]] $Processes) {
    foreach ($process in $Processes) {
        try { $process.Kill() } catch { if (-not $process.HasExited) { Write-Warning "$_" } }
    }
    foreach ($process in $Processes) { $null = $process.WaitForExit(10000) }
    foreach ($file in @(Get-NodeFile 'node*.pid') + @(Get-NodeFile 'node*.started')) {
        # After "stop", the script that started the nodes deletes these files at the same time.
        try { [IO.File]::Delete($file) } catch { Write-Verbose "$file was not deleted: $_" }
    }
}

function Test-Listener([uri] $Address) {
    $listeners = [Net.NetworkInformation.IPGlobalProperties]::GetIPGlobalProperties().GetActiveTcpListeners()
    $listeners.Port -contains $Address.Port
}

function Confirm-PortsAreFree {
    foreach ($member in $members) {
        if (Test-Listener $member) {
            Exit-WithError ("Port $(([uri]$member).Port) is taken. " +
                'Stop the program that uses it, or choose other ports with -BasePort.')
        }
    }
}

# DotNext uses a node's address as its name.
function Get-NodeName([int] $Node) {
    if ($Engine -eq 'dotnext') { ([uri]$members[$Node]).Authority } else { "node$Node" }
}

# Only the node gets the settings. Variables in $env: would stay in the caller's terminal.
function Start-Node([int] $Node) {
    $start = [Diagnostics.ProcessStartInfo]::new('dotnet', "`"$program`"")

    # The nodes share the folder of the SQLite file.
    if ($Engine -ne 'raft') { $start.Arguments += " --engine $($Engine.ToLowerInvariant()) --data `"$data`"" }
    $start.UseShellExecute = $false
    $start.RedirectStandardOutput = $true
    $start.RedirectStandardError = $true
    $start.WorkingDirectory = (Get-Location -PSProvider FileSystem).ProviderPath
    for ($index = 0; $index -lt $members.Count; $index++) {
        $start.EnvironmentVariables["Cluster__Members__$index"] = $members[$index]
    }
    $start.EnvironmentVariables['Cluster__LocalNodeEndpoint'] = $members[$Node]
    if ($Engine -ne 'dotnext') { $start.EnvironmentVariables['Cluster__NodeId'] = "node$Node" }
    $start.EnvironmentVariables['Cluster__PersistentStatePath'] = [IO.Path]::Combine($data, "node$Node")

    # In Development, everybody can open the page of a node.
    if (-not $env:ASPNETCORE_ENVIRONMENT) { $start.EnvironmentVariables['ASPNETCORE_ENVIRONMENT'] = 'Development' }

    $process = [Diagnostics.Process]::Start($start)
    $processes.Add($process)
    $files = [IO.Path]::Combine($Folder, "node$Node")
    Start-Log $process.StandardOutput "$files.log"
    Start-Log $process.StandardError "$files.error.log"
    [IO.File]::WriteAllText("$files.started", "$($process.StartTime.ToUniversalTime().Ticks)")
    [IO.File]::WriteAllText("$files.pid", "$($process.Id)")
}

# A buffer size of 1 turns buffering off, so that the file is always up to date.
function Start-Log([IO.StreamReader] $Source, [string] $Path) {
    $file = [IO.FileStream]::new($Path, [IO.FileMode]::Create, [IO.FileAccess]::Write, [IO.FileShare]::ReadWrite, 1)
    $logs.Add(@{ File = $file; Copying = $Source.BaseStream.CopyToAsync($file) })
}

# Returns nothing until the node responds. Windows takes seconds to refuse a connection, so check the port first.
function Get-Response([string] $Url) {
    if (-not (Test-Listener $Url)) { return }
    try { $http.GetStringAsync($Url).GetAwaiter().GetResult() | ConvertFrom-Json }
    catch { Write-Verbose "$Url is not ready: $_" }
}

if ($Command -eq 'stop') {
    Stop-Node @(Get-RunningNode)
    Write-Host "The nodes of $Folder are stopped."
    exit 0
}

# These two describe a single node.
foreach ($setting in 'Cluster__LocalNodeEndpoint', 'ASPNETCORE_URLS') {
    $value = [Environment]::GetEnvironmentVariable($setting)
    if ($value) {
        Exit-WithError ("$setting is $value, but this script starts several nodes. " +
            'Unset it, or list them in Cluster__Members__0 and so on.')
    }
}

$members = @()
while ($member = [Environment]::GetEnvironmentVariable("Cluster__Members__$($members.Count)")) {
    $members += $member.TrimEnd('/')
}
if ($members -and ($PSBoundParameters.ContainsKey('Nodes') -or $PSBoundParameters.ContainsKey('BasePort'))) {
    Exit-WithError "-Nodes and -BasePort contradict Cluster__Members__0, which is $($members[0]). Leave one of them out."
}
if (-not $members) { $members = @(0..($Nodes - 1) | ForEach-Object { "http://localhost:$($BasePort + $_)" }) }

if (Get-RunningNode) {
    Exit-WithError "The nodes of $Folder are running. Stop them first: run-cluster.ps1 stop -Folder `"$Folder`""
}
Confirm-PortsAreFree

$program = [IO.Path]::Combine($PSScriptRoot, 'bin', 'Release', 'net11.0', 'OrderSystem.dll')
if (-not $NoBuild) {
    Write-Host 'Building OrderSystem ...'
    & dotnet build ([IO.Path]::Combine($PSScriptRoot, 'OrderSystem.csproj')) -c Release -v quiet -nologo
    if ($LASTEXITCODE -ne 0) { exit 1 }

    # The build takes a while, in which another program may have started.
    Confirm-PortsAreFree
}
elseif (-not [IO.File]::Exists($program)) {
    Exit-WithError "$program is missing. Run the script without -NoBuild."
}

# Each node has its own subfolder. A different set of nodes is a different cluster, with its own orders.
$first = ($members[0] -replace '^.*://', '') -replace ':', '-'
$data = [IO.Path]::Combine($Folder, "data-$($members.Count)-from-$first")
$null = [IO.Directory]::CreateDirectory($data)

# A proxy cannot reach the nodes, and Invoke-RestMethod cannot bypass it in Windows PowerShell.
Add-Type -AssemblyName System.Net.Http
$handler = [Net.Http.HttpClientHandler]::new()
$handler.UseProxy = $false
$http = [Net.Http.HttpClient]::new($handler)
$http.Timeout = [TimeSpan]::FromSeconds(5)

$processes = [Collections.Generic.List[Diagnostics.Process]]::new()
$logs = [Collections.Generic.List[hashtable]]::new()
try {
    for ($node = 0; $node -lt $members.Count; $node++) { Start-Node $node }

    for ($node = 0; $node -lt $members.Count; $node++) {
        $waited = [Diagnostics.Stopwatch]::StartNew()

        # The response contains the name of the node. Another program at this address would not know it.
        while ((Get-Response "$($members[$node])/health").results.cluster.data.NodeId -ne (Get-NodeName $node)) {
            if ($processes[$node].HasExited -or $waited.Elapsed.TotalSeconds -gt $readyWithinSeconds) {
                Exit-WithError "node$node is not ready. See node$node.log and node$node.error.log in $Folder."
            }
            Start-Sleep -Milliseconds 200
        }
        Write-Host "node$node is ready: $($members[$node])"
    }

    # A node is ready when it has seen a leader. On a busy machine, the leader can change right after that.
    $waited = [Diagnostics.Stopwatch]::StartNew()
    while (-not ($leader = (Get-Response "$($members[0])/cluster").leader)) {
        if ($waited.Elapsed.TotalSeconds -gt $readyWithinSeconds) {
            Exit-WithError "The nodes have no leader. Their logs are in $Folder."
        }
        Start-Sleep -Milliseconds 200
    }
    Write-Host "`nThe leader is $leader. Open $($members[0]) in your browser."
    Write-Host "`nLogs, process ids and state are in $Folder. Ctrl+C stops all nodes."

    # Until Ctrl+C, or until "stop" from elsewhere has ended them.
    while ($processes | Where-Object { -not $_.HasExited }) { Start-Sleep -Milliseconds 200 }
}
finally {
    Write-Host "`nStopping the nodes ..."
    Stop-Node $processes
    foreach ($log in $logs) {
        $null = [Threading.Tasks.Task]::WaitAny([Threading.Tasks.Task[]]@($log.Copying), 10000)
        $log.File.Dispose()
    }
    $http.Dispose()
}
