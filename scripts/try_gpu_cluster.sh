#!/usr/bin/env bash
# A part of try_gpu.sh, which times a job from its submission to its proof:
#   try_gpu_cluster.sh DEVICE WARM_UP CIRCUIT PROOF
# It starts a cluster on loopback, with one voter and one worker on DEVICE, which is a GPU or "cpu". The cluster proves
# the files WARM_UP.*, and then the files CIRCUIT.*, whose proof is written to PROOF. A cluster proves the same files
# only once, so each device needs a cluster of its own. The working directory must contain rpp-node.
set -euo pipefail
device=$1 warm_up=$2 circuit=$3 proof=$4
dir=$(mktemp -d "$(dirname "$proof")/XXXX") # If this script is killed, the caller removes the cluster's keys with the proof.

# stop prints the logs of the nodes. It never prints dev.json, whose link opens the console.
stop() {
  local pids
  tail -n 60 "$dir"/*.log || true
  mapfile -t pids < <(jobs -p)
  kill "${pids[@]}" 2> /dev/null || true
  wait
  rm -rf "$dir"
}
trap stop EXIT
trap 'exit 1' INT TERM HUP

# await_node PID FILE waits until a node has written its addresses to the file. It fails if the node has ended.
await_node() {
  until [ -s "$2" ]; do
    kill -0 "$1" 2> /dev/null || return 1
    sleep 0.2
  done
}

# start_worker sets port. A worker cannot choose free ports by itself, so it tries again if a port is in use.
start_worker() {
  local attempt token
  for attempt in 1 2 3 4 5; do
    port=$((20000 + RANDOM % 10000))
    token=$(./rpp-node tokens create worker --data "$dir/dev/voter-1")
    RPP_JOIN=$token ./rpp-node worker --data "$dir/worker-$attempt" --name "worker-$attempt" --listen "127.0.0.1:$port" \
      --device "$device" --drain-timeout 2s --json > "$dir/worker.json" 2> "$dir/worker.log" &
    if await_node $! "$dir/worker.json"; then return; fi
    grep -q 'in use' "$dir/worker.log" || break
  done
  return 1
}

# submit FILES PROOF runs in the background, because bash handles no signal while a command runs in the foreground.
submit() {
  ./rpp-node submit "$1" --as "$dir/dev/validator-dev" --attach --retry --bare --out "$2" &
  wait $!
}

# gpu_tasks prints the number of tasks that the worker's GPU has done.
gpu_tasks() {
  local page tasks
  exec {page}<> "/dev/tcp/127.0.0.1/$((port + 2))"
  printf 'GET /metrics HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n' >&"$page"
  tasks=$(sed -n 's/^rpp_cluster_gpu_tasks_total{.*} //p' <&"$page")
  echo "${tasks:-0}"
}

# await_gpu_tasks BEFORE fails unless the GPU has done further tasks, because a worker falls back to its CPU.
await_gpu_tasks() {
  for _ in {1..25}; do
    if [ "$(gpu_tasks)" -gt "$1" ]; then return 0; fi
    sleep 0.2
  done
  echo 'the proof was made on the CPU, not on the GPU'
  return 1
}

./rpp-node dev --voters 1 --workers 0 --data "$dir/dev" --json > "$dir/dev.json" 2> "$dir/voter.log" &
await_node $! "$dir/dev.json"
start_worker
submit "$warm_up" "$dir/warm-up.proof"

tasks_before=$(gpu_tasks)
began=$(date +%s%3N)
submit "$circuit" "$proof"
echo "{\"job_ms\": $(($(date +%s%3N) - began))}"

./rpp-node status --data "$dir/dev/voter-1" --verbose || true # A degraded cluster has its own exit code.
[ "$device" = cpu ] || await_gpu_tasks "$tasks_before"
