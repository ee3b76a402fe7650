# Three voters and two workers on one machine, to try a cluster:
#   scripts/build_release.sh
#   export RPP_PASSPHRASE=...    # encrypts the cluster's root key
#   docker compose -f deploy/compose.yaml up --build
#   docker compose -f deploy/compose.yaml exec a rpp-node status
# The other nodes request join tokens from node a, with the operator identity in that node's volume.
x-node: &node
  image: rpp-node
  restart: unless-stopped
  init: false
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 90s # lets the devices finish their running proofs
  depends_on: [a]
x-join: &join
  RPP_JOINER: /founder/operator
  RPP_API: a:7400
x-voter: &voter
  <<: *node
  command: [rpp-container, voter]
  environment: *join
  mem_limit: 2g
x-worker: &worker
  <<: *node
  command: [rpp-container, worker]
  environment: *join
  mem_limit: 4g # the device uses up to three quarters of this limit

services:
  a:
    <<: *voter
    build: {context: .., dockerfile: deploy/container/Containerfile}
    hostname: a
    depends_on: []
    environment:
      RPP_FOUNDER: a
      RPP_CLUSTER: trial
      RPP_PASSPHRASE: ${RPP_PASSPHRASE:?choose one and keep it}
    volumes: ["a:/var/lib/rpp"]
  b:
    <<: *voter
    hostname: b
    volumes: ["b:/var/lib/rpp", "a:/founder:ro"]
  c:
    <<: *voter
    hostname: c
    volumes: ["c:/var/lib/rpp", "a:/founder:ro"]
  w1:
    <<: *worker
    hostname: w1
    volumes: ["w1:/var/lib/rpp", "a:/founder:ro"]
  w2:
    <<: *worker
    hostname: w2
    volumes: ["w2:/var/lib/rpp", "a:/founder:ro"]

volumes: {a: {}, b: {}, c: {}, w1: {}, w2: {}}
