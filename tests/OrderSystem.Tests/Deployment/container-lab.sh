#!/usr/bin/env bash
# Runs Podman's Docker API and a registry with the base image. PodmanTestEnvironment starts it in a temporary folder,
# as the first process of its own network, mount and process namespaces, so all containers and mounts end with it.
set -euo pipefail

[ $$ -eq 1 ] || { echo "This script needs its own namespaces." >&2; exit 2; }
mkdir -p registry storage docker/cli-plugins
ln -s "$TOOLS/compose/bin/docker-compose" docker/cli-plugins
echo '{}' > docker/config.json
echo "nameserver 127.0.0.1" > resolv.conf
mount --bind resolv.conf /etc/resolv.conf
cp -a /etc/containers configuration
mount --bind configuration /etc/containers
for folder in /run /dev/shm /var/lib /var/cache; do mount -t tmpfs none $folder; done

# Inside a container, the folder is already on an overlay file system, which the overlay driver does not support.
driver=overlay
[ "$(stat --file-system --format %T .)" != overlayfs ] || driver=vfs
cat > /etc/containers/storage.conf << END
[storage]
driver = "$driver"
graphroot = "$PWD/storage"
runroot = "/run/containers"
END
cat > /etc/containers/containers.conf << END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "netavark"
END
cat > registry.yml << END
version: 0.1
storage: { filesystem: { rootdirectory: $PWD/registry } }
http: { addr: "127.0.0.1:5999" }
END

docker-registry serve registry.yml > registry.log 2>&1 &
podman import --quiet --change ENV=APP_UID=1654 --change ENV=ASPNETCORE_HTTP_PORTS=8080 --change ENV=PATH=/usr/bin \
    --change ENV=DOTNET_RUNNING_IN_CONTAINER=true "$TOOLS/base.tar" localhost:5999/aspnet:11.0
podman push --quiet --tls-verify=false --format v2s2 localhost:5999/aspnet:11.0
podman system service --time 0 "$DOCKER_HOST" &
wait $!
