# Starts several nodes of an example on this machine, waits until they have a leader, and says what to try.
# The run-cluster.sh of an example reads this file after it has set:
#
#   project    its project file
#   folder     where logs, process ids and the state of the nodes are kept, unless --folder says otherwise
#   check      a function that ends the script if something is missing. It runs first, and can be left out
#   prepare    a function that runs after the build, before the first node starts. It can start other processes too
#   explain    a function that prints what to try; $1 is the address of the first node, such as localhost:5000
#   usual_nodes  how many nodes there are without --nodes. Default: 3
#   named_by_address  true if the name of a node is its address, such as localhost:5000, instead of node0
#
# shellcheck shell=bash disable=SC2154
set -euo pipefail

source "$(dirname "${BASH_SOURCE[0]}")/ports.sh"

nodes=
base_port=
command=start
build=true
ready_within_seconds=60
options=()

# The comment at the top of the script that was started.
usage() { awk 'NR > 1 { if (!/^#/) exit; sub(/^# ?/, ""); print }' "$0"; }

while (($# > 0)); do
  case $1 in
    start | stop) command=$1; shift ;;
    --nodes) nodes=${2:?--nodes takes a number}; shift 2 ;;
    --base-port) base_port=${2:?--base-port takes a number}; shift 2 ;;
    --no-build) build=false; shift ;;
    --otlp) options+=(--otlp); shift ;;
    --folder) folder=${2:?--folder takes a path}; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) echo "Unknown option: $1" >&2; usage >&2; exit 2 ;;
  esac
done

# Prints when a process started. On Linux, the time that ps prints changes with the clock.
start_time() {
  if [[ $OSTYPE == linux* ]]; then
    sed 's/.*) //' "/proc/$1/stat" | cut -d ' ' -f 20
  else
    LC_ALL=C TZ=UTC ps -o lstart= -p "$1"
  fi 2>/dev/null
}

# Prints the id in a file if its process still runs. The system reuses ids, so the start time must match too.
running_process() {
  local pid
  pid=$(cat "$1" 2>/dev/null) && kill -0 "$pid" 2>/dev/null &&
    [[ $(start_time "$pid") == "$(cat "${1%.pid}.started" 2>/dev/null)" ]] && echo "$pid"
}

any_exists() { [[ -e $1 ]]; }

# Ends exactly the processes whose ids are in these files.
stop_processes() {
  local file pid
  for file in "$@"; do
    pid=$(running_process "$file") || continue
    kill -TERM "$pid" 2>/dev/null || true
    # A paused process exits only after it is resumed.
    if [[ $(ps -o stat= -p "$pid" 2>/dev/null) == *T* ]]; then kill -CONT "$pid" 2>/dev/null || true; fi
  done
  for file in "$@"; do
    if pid=$(running_process "$file"); then
      for ((tries = 0; tries < 400; tries++)); do
        kill -0 "$pid" 2>/dev/null || break
        sleep 0.1
      done
      kill -KILL "$pid" 2>/dev/null || true
    fi
    rm -f "$file" "${file%.pid}.started"
  done
}

# The nodes get time to transfer leadership. The services that they use stop after them.
stop_all() {
  stop_processes "$folder"/node*.pid
  stop_processes "$folder"/*.pid
}

if [[ $command == stop ]]; then
  stop_all
  echo "The nodes of $folder are stopped."
  exit 0
fi

# These two describe a single node.
for setting in Cluster__LocalNodeEndpoint ASPNETCORE_URLS; do
  if [[ -n ${!setting:-} ]]; then
    echo "$setting is ${!setting}, but this script starts several nodes. Unset it, or list them in Cluster__Members__0 …" >&2
    exit 2
  fi
done

members=()
while setting=Cluster__Members__${#members[@]}; [[ -n ${!setting:-} ]]; do members+=("${!setting%/}"); done
if ((${#members[@]} > 0)) && [[ -n $nodes$base_port ]]; then
  echo "--nodes and --base-port contradict Cluster__Members__0, which is ${members[0]}. Leave one of them out." >&2
  exit 2
fi

nodes=${nodes:-${usual_nodes:-3}}
base_port=${base_port:-5000}
[[ $nodes =~ ^[1-9][0-9]*$ ]] || { echo "--nodes takes a number from 1, but '$nodes' was given." >&2; exit 2; }
[[ $base_port =~ ^[1-9][0-9]*$ ]] || { echo "--base-port takes a number, but '$base_port' was given." >&2; exit 2; }
if any_exists "$folder"/*.pid; then
  printf 'There are process ids in %s already. Stop those nodes first: %q stop --folder %q\n' "$folder" "$0" "$folder" >&2
  exit 1
fi

if ((${#members[@]} == 0)); then
  for ((node = 0; node < nodes; node++)); do
    members+=("http://localhost:$((base_port + node))")
    export "Cluster__Members__$node=${members[node]}"
  done
fi
nodes=${#members[@]}
require_free_ports "${members[@]}"
if declare -F check >/dev/null; then check; fi

# In Development, everybody can open the page of a node.
export ASPNETCORE_ENVIRONMENT=${ASPNETCORE_ENVIRONMENT:-Development}

mkdir -p "$folder"

# Builds a project, unless --no-build was given, and prints the path of the program.
build_program() {
  local program
  program=$(dirname "$1")/bin/Release/net11.0/$(basename "$1" .csproj).dll
  if [[ $build == true ]]; then
    echo "Building $(basename "$1" .csproj) …" >&2
    dotnet build "$1" -c Release -v quiet -nologo >"$folder/build.log" 2>&1 ||
      { cat "$folder/build.log" >&2; exit 1; }
  elif [[ ! -e $program ]]; then
    echo "$program is missing. Run the script without --no-build." >&2
    exit 1
  fi
  echo "$program"
}

# Starts a process with a log and a process id of this name.
start_process() {
  # Use a separate process group, so that Ctrl+C reaches only this script, which then stops the processes in order.
  set -m
  "${@:2}" </dev/null >"$folder/$1.log" 2>&1 &
  set +m
  start_time $! >"$folder/$1.started" || true
  echo $! >"$folder/$1.pid"
}

# Waits until the process $1 is ready: its response at the address $2 contains the text $3.
await_ready() {
  local tries
  for ((tries = 0; ; tries++)); do
    curl -fs --noproxy '*' --max-time 2 "$2" | grep "$3" >/dev/null && break
    if ! kill -0 "$(<"$folder/$1.pid")" 2>/dev/null || ((tries >= ready_within_seconds * 5)); then
      echo "$1 is not ready. Its log, $folder/$1.log, ends:" >&2
      tail -n 20 "$folder/$1.log" >&2
      exit 1
    fi
    sleep 0.2
  done
  echo "$1 is ready: ${2%/health}"
}

program=$(build_program "$project")

trap 'echo; echo "Stopping the nodes …"; stop_all' EXIT
trap 'exit 0' INT TERM

# A different set of nodes is a different cluster, with its own data.
first=${members[0]#*://}
data=$folder/data-$nodes-from-${first//:/-}
mkdir -p "$data"
prepare

# The build takes a while, in which another program may have started.
require_free_ports "${members[@]}"

names=()
for ((node = 0; node < nodes; node++)); do
  if [[ ${named_by_address:-} == true ]]; then
    names+=("${members[node]#*://}")
  else
    names+=("node$node")
    export Cluster__NodeId=node$node
  fi
  Cluster__LocalNodeEndpoint=${members[node]} Cluster__PersistentStatePath=$data/node$node \
    start_process "node$node" dotnet "$program" ${options[@]+"${options[@]}"}
done

# The response contains the name of the node. Another program at this address would not know it.
for ((node = 0; node < nodes; node++)); do
  await_ready "node$node" "${members[node]}/health" "\"NodeId\": \"${names[node]}\""
done

# A node is ready when it has seen a leader. On a busy machine, the leader can change right after that.
name_leader() {
  local address
  address=$(curl -fs --noproxy '*' --max-time 2 "${members[0]}/health" | sed -n 's/.*"LeaderEndpoint": "\(http[^"]*\)".*/\1/p')
  for ((node = 0; node < nodes; node++)); do
    [[ ${members[node]} == "$address" ]] && echo "${names[node]}"
  done
}
for ((tries = 0; ; tries++)); do
  leader=$(name_leader) || true
  [[ -n $leader ]] && break
  if ((tries >= ready_within_seconds * 5)); then
    echo "The nodes have no leader. Their logs are in $folder." >&2
    exit 1
  fi
  sleep 0.2
done
echo
echo "The leader is $leader. $(explain "${members[0]#*://}")"
echo
echo "Logs, process ids and state are in $folder. Ctrl+C stops all nodes."

# Running "stop" in another terminal deletes the files with the process ids.
while any_exists "$folder"/node*.pid; do sleep 1; done
