# Three nodes of the order system on one machine. The README beside this file shows how to start them.
#
# The project name determines the volumes, and defaults to the name of this folder. Give each service its own
# COMPOSE_PROJECT_NAME in the file .env.

x-node: &node
  image: order-system:${IMAGE_TAG:-latest}
  restart: unless-stopped
  # 1 GiB, and twice the memory of Catga__Store__MaxStoreBytes, which is 512 MiB.
  mem_limit: 2g
  # A node that stops hands leadership over and finishes its requests. It takes at most 30 seconds for this.
  stop_grace_period: 40s

x-environment: &environment
  ASPNETCORE_HTTP_PORTS: 5000
  Cluster__Members__0: http://node0:5000
  Cluster__Members__1: http://node1:5000
  Cluster__Members__2: http://node2:5000
  Cluster__Secret: ${CLUSTER_SECRET:?Set a secret that all nodes share}
  # The nodes get this variable only if .env sets it.
  Cluster__SecondarySecret:
  # The user of the .NET images can write to /home/app only.
  Cluster__PersistentStatePath: /home/app/data

services:
  node0:
    <<: *node
    environment:
      <<: *environment
      Cluster__LocalNodeEndpoint: http://node0:5000
    ports: [ "${BIND_ADDRESS:-127.0.0.1}:5000:5000" ]
    volumes: [ "node0:/home/app" ]

  node1:
    <<: *node
    environment:
      <<: *environment
      Cluster__LocalNodeEndpoint: http://node1:5000
    ports: [ "${BIND_ADDRESS:-127.0.0.1}:5001:5000" ]
    volumes: [ "node1:/home/app" ]

  node2:
    <<: *node
    environment:
      <<: *environment
      Cluster__LocalNodeEndpoint: http://node2:5000
    ports: [ "${BIND_ADDRESS:-127.0.0.1}:5002:5000" ]
    volumes: [ "node2:/home/app" ]

volumes:
  node0:
  node1:
  node2:
