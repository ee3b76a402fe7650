#!/usr/bin/env bash
# The parts of try_gpu.sh that need a cluster. Each starts its own on loopback, with one voter:
#   try_gpu_cluster.sh FOLDER job DEVICE WARM_UP NAME PROOF   times the job of NAME after that of WARM_UP
#   try_gpu_cluster.sh FOLDER join GPU NAME PROOF             lets a GPU join a proof that one core has begun
#   try_gpu_cluster.sh FOLDER endure GPU PROOFS FLAG...       has one worker prove so many sample circuits with these flags
#   try_gpu_cluster.sh FOLDER serve GPU COMMAND...            runs a command with the cluster's validator in RPP_AS
#   try_gpu_cluster.sh FOLDER time DEVICE WORKERS THREADS LIMITS NAME...
# 'time' gives each worker cores of its own. For each of the LIMITS on the workers of a proof, which are separated by
# commas, it times SAMPLES jobs (default: 5). DEVICE is a GPU or "cpu", and NAME stands for NAME.circuit, NAME.statement and
# NAME.traces. The working directory must contain rpp-node.
set -euo pipefail
dir=$(mktemp -d "$1/XXXX") # If this script is killed, the caller removes the cluster's keys with the folder.
scenario=$2 device=$3
shift 3
operator=(--data "$dir/dev/voter-1") validator=(--as "$dir/dev/validator-dev")
workers=0

# stop prints the logs of the nodes. It never prints dev.json, whose link opens the console.
stop() {
  local code=$? pids
  if [[ $code != 0 || $scenario = job || $scenario = join ]]; then tail -n 60 "$dir"/*.log || true; fi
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
    sleep 0.05
  done
}

# start_worker CORES FLAG... starts a worker on a list of cores, or on all cores for "", and sets port and worker_pid.
# A worker cannot choose free ports by itself, so it tries again if a port is in use.
start_worker() {
  local name token pin=()
  [ -z "$1" ] || pin=(taskset --cpu-list "$1")
  for _ in 1 2 3 4 5; do
    workers=$((workers + 1)) name=worker-$workers
    port=$((20000 + RANDOM % 10000))
    token=$(./rpp-node tokens create worker "${operator[@]}")
    RPP_JOIN=$token "${pin[@]}" ./rpp-node worker --data "$dir/$name" --name "$name" --listen "127.0.0.1:$port" \
      "${@:2}" --drain-timeout 2s --json > "$dir/$name.json" 2> "$dir/$name.log" &
    worker_pid=$!
    if await_node "$worker_pid" "$dir/$name.json"; then return; fi
    grep -q 'in use' "$dir/$name.log" || break
  done
  return 1
}

# await_workers waits until every running worker has measured its devices and reached the leader. A job that came earlier
# would be told to wait for ten seconds.
await_workers() {
  local file
  for file in "$dir"/worker-*.json; do
    until [ ! -s "$file" ] || grep -q 'session with the leader' "${file%.json}.log"; do sleep 0.05; done
  done
}

# submit NAME PROOF [FLAG...] runs in the background, because bash handles no signal while a command runs in the foreground.
submit() {
  ./rpp-node submit "$1" "${validator[@]}" --attach --retry --bare --overwrite --out "${@:2}" &
  wait $!
}

# metric NAME prints a metric of the last worker.
metric() {
  local page value
  exec {page}<> "/dev/tcp/127.0.0.1/$((port + 2))"
  printf 'GET /metrics HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n' >&"$page"
  value=$(sed -n "s/^$1{.*} //p" <&"$page")
  exec {page}<&-
  printf '%.0f\n' "${value:-0}"
}

gpu_tasks() { metric rpp_cluster_gpu_tasks_total; }

# await_gpu_tasks BEFORE fails unless the GPU has done further tasks, because a worker falls back to its CPU.
await_gpu_tasks() {
  for _ in {1..25}; do
    if [ "$(gpu_tasks)" -gt "$1" ]; then return 0; fi
    sleep 0.2
  done
  echo 'the proof was made on the CPU, not on the GPU'
  return 1
}

# expect_only_the_gpu fails unless the last worker's GPU has worked, and has left no proof to the CPU.
expect_only_the_gpu() {
  await_gpu_tasks 0
  [ "$(metric rpp_cluster_gpu_fallbacks_total)" = 0 ] || { echo 'a GPU has failed'; return 1; }
}

milliseconds() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

# assume_a_fast_link tells the leader that loopback is no slower than the link of a server.
assume_a_fast_link() { ./rpp-node cluster settings set limits.split_network_mbit 10000 "${operator[@]}" > /dev/null; }

scenario_job() {
  local tasks_before began
  start_worker '' --device "$device"
  await_workers
  submit "$1" "$dir/warm-up.proof"
  tasks_before=$(gpu_tasks)
  began=$(milliseconds)
  submit "$2" "$3"
  echo "{\"job_ms\": $(($(milliseconds) - began))}"
  ./rpp-node status "${operator[@]}" --verbose || true # A degraded cluster has its own exit code.
  [ "$device" = cpu ] || await_gpu_tasks "$tasks_before"
}

scenario_join() {
  local job
  assume_a_fast_link
  start_worker '' --threads 1
  await_workers
  submit "$1" "$2" --verbose &
  job=$!
  until ./rpp-node jobs "${validator[@]}" | grep -qiE 'running|proving' || ! kill -0 "$job" 2> /dev/null; do sleep 0.1; done
  start_worker '' --device "$device"
  wait "$job"
  # An emulated GPU is slower than one core, so the leader does not let it join.
  [ "${SCALE:-1}" != 1 ] || expect_only_the_gpu
}

# resident_kib prints the resident memory of the last worker and of its devices.
resident_kib() {
  local pid children total=0
  read -ra children <<< "$(cat "/proc/$worker_pid"/task/*/children)"
  for pid in "$worker_pid" "${children[@]}"; do
    total=$((total + $(sed -n 's/^VmRSS:\s*\([0-9]*\).*/\1/p' "/proc/$pid/status")))
  done
  echo "$total"
}

# prove_samples FROM TO FLAG... proves the sample circuits with these seeds, four at a time.
prove_samples() {
  local lane seed lanes=()
  for lane in 0 1 2 3; do
    for ((seed = $1 + lane; seed < $2; seed += 4)); do
      ./rpp-node circuits sample "$dir/lane-$lane" --seed "$seed" "${@:3}" > /dev/null
      submit "$dir/lane-$lane" "$dir/lane-$lane.proof" > "$dir/lane-$lane.log" 2>&1
    done &
    lanes+=($!)
  done
  for lane in "${lanes[@]}"; do wait "$lane"; done
}

# The memory after the first quarter of the proofs is the measure for a leak.
scenario_endure() {
  local early late began
  start_worker '' --device "$device"
  await_workers
  prove_samples 0 $(($1 / 4)) "${@:2}"
  early=$(resident_kib) began=$(milliseconds)
  prove_samples $(($1 / 4)) "$1" "${@:2}"
  late=$(resident_kib)
  echo "$1 proofs; the last $(($1 - $1 / 4)) took $(($(milliseconds) - began)) ms, and the memory went from $((early >> 10)) to $((late >> 10)) MiB"
  expect_only_the_gpu
  [ "$late" -le $((early * 3 / 2)) ] || { echo "the worker's memory grows"; return 1; }
}

scenario_serve() {
  start_worker '' --device "$device"
  await_workers
  RPP_AS=${validator[1]} "$@" &
  wait $!
  expect_only_the_gpu
}

# time_job NAME LIMIT prints the milliseconds of a job. It deletes the job, because a cluster proves the same files only once.
time_job() {
  local began
  began=$(milliseconds)
  submit "$1" "$dir/timed.proof" --max-workers "$2" > "$dir/timed.log" 2>&1
  echo -n " $(($(milliseconds) - began))"
  ./rpp-node jobs delete --fetched "${validator[@]}" > /dev/null
}

scenario_time() {
  local count=$1 threads=$2 limits name limit i memory_kib
  IFS=, read -ra limits <<< "$3"
  memory_kib=$(sed -n 's/^MemTotal:\s*\([0-9]*\).*/\1/p' /proc/meminfo)
  assume_a_fast_link
  for ((i = 0; i < count; i++)); do
    start_worker "$((i * threads))-$(((i + 1) * threads - 1))" --device "$device" --threads "$threads" --memory "$((memory_kib * 3 / 4 / count))KiB"
  done
  await_workers
  for name in "${@:4}"; do
    echo -n "ms of submit, ${name##*/}, $count x $threads cores, $device: first"
    time_job "$name" "${limits[0]}"
    for limit in "${limits[@]}"; do
      echo -n "; at most $limit workers"
      for ((i = 0; i < ${SAMPLES:-5}; i++)); do time_job "$name" "$limit"; done
    done
    echo
  done
  [ "$device" = cpu ] || expect_only_the_gpu
}

./rpp-node dev --voters 1 --workers 0 --data "$dir/dev" --json > "$dir/dev.json" 2> "$dir/voter.log" &
await_node $! "$dir/dev.json"
"scenario_$scenario" "$@"
