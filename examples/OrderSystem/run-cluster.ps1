<#
.SYNOPSIS
  Starts the order system on several nodes of this machine, waits until they have a leader, and says where they are.
.DESCRIPTION
  run-cluster.ps1 [-Nodes N] [-BasePort P] [-Folder F]   starts; Ctrl+C stops them
  run-cluster.ps1 stop [-Folder F]                       stops them from elsewhere
  Logs, process ids and the state of the nodes are kept in the folder: the same nodes find their orders again.
  The nodes listen on localhost, on the ports from P on. Where Cluster__Members__0, Cluster__Members__1 and so on are
  set, the script starts a node at each of these addresses instead.
#>
param(
    [ValidateSet('start', 'stop')] [string] $Command = 'start',
    [ValidateRange(1, 99)] [int] $Nodes = 3,
    [ValidateRange(1, 65000)] [int] $BasePort = 5000,
    [string] $Folder = (Join-Path ([IO.Path]::GetTempPath()) 'catga-order-system')
)

$ErrorActionPreference = 'Stop'
$readyWithinSeconds = 60

# Ends exactly the processes whose ids were written down.
function Stop-Nodes {
    Get-ChildItem -Path $Folder -Filter 'node*.pid' -ErrorAction SilentlyContinue | ForEach-Object {
        $id = [int](Get-Content $_.FullName)
        Stop-Process -Id $id -ErrorAction SilentlyContinue
        Wait-Process -Id $id -Timeout 10 -ErrorAction SilentlyContinue
        Remove-Item $_.FullName
    }
}

# Ends the script if another program listens on a port of the nodes.
function Confirm-PortsAreFree {
    $listeners = [Net.NetworkInformation.IPGlobalProperties]::GetIPGlobalProperties().GetActiveTcpListeners()
    foreach ($member in $members) {
        $port = ([uri]$member).Port
        if ($listeners.Port -contains $port) {
            [Console]::Error.WriteLine(
                "Port $port is taken. Stop the program that uses it, or choose other ports with -BasePort.")
            exit 1
        }
    }
}

if ($Command -eq 'stop') {
    Stop-Nodes
    Write-Host "The nodes of $Folder are stopped."
    exit 0
}

# These two describe a single node.
foreach ($setting in 'Cluster__LocalNodeEndpoint', 'ASPNETCORE_URLS') {
    $value = [Environment]::GetEnvironmentVariable($setting)
    if ($value) {
        Write-Error ("$setting is $value, but this script starts several nodes. " +
            'Unset it, or list them in Cluster__Members__0 …')
    }
}

$members = @()
while ($member = [Environment]::GetEnvironmentVariable("Cluster__Members__$($members.Count)")) {
    $members += $member.TrimEnd('/')
}
if ($members -and ($PSBoundParameters.ContainsKey('Nodes') -or $PSBoundParameters.ContainsKey('BasePort'))) {
    Write-Error "-Nodes and -BasePort contradict Cluster__Members__0, which is $($members[0]). Leave one of them out."
}

if (Get-ChildItem -Path $Folder -Filter 'node*.pid' -ErrorAction SilentlyContinue) {
    Write-Error "There are process ids in $Folder already. Stop those nodes first: run-cluster.ps1 stop -Folder $Folder"
}

$areMembersConfigured = $members.Count -gt 0
if (-not $areMembersConfigured) {
    $members = @(0..($Nodes - 1) | ForEach-Object { "http://localhost:$($BasePort + $_)" })
}
Confirm-PortsAreFree

# In Development, everybody can open the page of a node.
if (-not $env:ASPNETCORE_ENVIRONMENT) { $env:ASPNETCORE_ENVIRONMENT = 'Development' }

New-Item -ItemType Directory -Force -Path $Folder | Out-Null
Write-Host 'Building the order system …'
& dotnet build (Join-Path $PSScriptRoot 'OrderSystem.csproj') -c Release -v quiet -nologo
if ($LASTEXITCODE -ne 0) { exit 1 }
$program = Join-Path $PSScriptRoot 'bin/Release/net10.0/OrderSystem.dll'

# The build takes a while, in which another program may have started.
Confirm-PortsAreFree

# Each node has its own subfolder. A different set of nodes is a different cluster, with its own orders.
$first = ($members[0] -replace '^.*://', '') -replace ':', '-'
$data = Join-Path $Folder "data-$($members.Count)-from-$first"

$processes = @()
try {
    for ($node = 0; $node -lt $members.Count; $node++) {
        Set-Item -Path "env:Cluster__Members__$node" -Value $members[$node]
    }
    for ($node = 0; $node -lt $members.Count; $node++) {
        $env:Cluster__LocalNodeEndpoint = $members[$node]
        $process = Start-Process dotnet -PassThru -NoNewWindow `
            -ArgumentList $program, '--cluster', '--node-id', "node$node", `
                '--data', "`"$(Join-Path $data "node$node")`"" `
            -RedirectStandardOutput (Join-Path $Folder "node$node.log") `
            -RedirectStandardError (Join-Path $Folder "node$node.error.log")
        $processes += $process
        Set-Content -Path (Join-Path $Folder "node$node.pid") -Value $process.Id
    }

    for ($node = 0; $node -lt $members.Count; $node++) {
        $url = $members[$node]
        $deadline = (Get-Date).AddSeconds($readyWithinSeconds)
        while ($true) {
            # The answer contains the name of the node. Another program at this address would not know it.
            $health = try { Invoke-RestMethod "$url/health" -TimeoutSec 2 } catch { $null }
            if ($health.results.cluster.data.NodeId -eq "node$node") { break }
            if ($processes[$node].HasExited -or (Get-Date) -gt $deadline) {
                throw "node$node is not ready. Its log is $(Join-Path $Folder "node$node.log")."
            }
            Start-Sleep -Milliseconds 200
        }
        Write-Host "node$node is ready: $url"
    }

    # Ready is a node that has seen a leader; on a busy machine that one may be followed by another just now.
    $deadline = (Get-Date).AddSeconds($readyWithinSeconds)
    while ($true) {
        $leader = try { (Invoke-RestMethod "$($members[0])/cluster" -TimeoutSec 2).leader } catch { $null }
        if ($leader) { break }
        if ((Get-Date) -gt $deadline) { throw "The nodes have no leader. Their logs are in $Folder." }
        Start-Sleep -Milliseconds 200
    }
    Write-Host "`nThe leader is $leader. Open $($members[0]) in your browser. Logs and state are in $Folder. Ctrl+C stops all nodes."

    # Until Ctrl+C, or until "stop" from elsewhere has ended them.
    while ($processes | Where-Object { -not $_.HasExited }) { Start-Sleep -Seconds 1 }
}
finally {
    # The variables belong to the terminal, which goes on.
    $env:Cluster__LocalNodeEndpoint = $null
    for ($node = 0; $node -lt $members.Count -and -not $areMembersConfigured; $node++) {
        Remove-Item -Path "env:Cluster__Members__$node" -ErrorAction SilentlyContinue
    }
    Write-Host "`nStopping the nodes …"
    Stop-Nodes
}
