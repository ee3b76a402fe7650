#!/usr/bin/env bash
# The parts of try_gpu.sh that need a cluster. Each starts its own on loopback, with one voter:
#   try_gpu_cluster.sh FOLDER job DEVICE WARM_UP NAME PROOF   times the job of NAME after that of WARM_UP
#   try_gpu_cluster.sh FOLDER join GPU NAME PROOF             lets a GPU join a proof that one core has begun
#   try_gpu_cluster.sh FOLDER endure GPU PROOFS FLAG...       has one worker prove so many sample circuits with these flags
#   try_gpu_cluster.sh FOLDER serve GPU LIST COMMAND...       runs a command with the cluster's validator in RPP_AS
#   try_gpu_cluster.sh FOLDER time DEVICE WORKERS THREADS LIMITS NAME...
# 'serve' runs the command once for each word of the LIST, which is separated by commas, and appends that word.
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

# expect_only_the_gpu BEFORE fails unless the last worker's GPU has done further tasks, and has never failed.
expect_only_the_gpu() {
  await_gpu_tasks "$1"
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

# The GPU's worker is ready before the job, but drained, so that its start cannot outlast the proof.
scenario_join() {
  local job tasks_before
  assume_a_fast_link
  start_worker '' --threads 1
  start_worker '' --device "$device"
  await_workers
  ./rpp-node cluster drain "worker-$workers" "${operator[@]}"
  tasks_before=$(gpu_tasks)
  submit "$1" "$2" --verbose &
  job=$!
  until ./rpp-node jobs "${validator[@]}" | grep -qiE 'running|proving' || ! kill -0 "$job" 2> /dev/null; do sleep 0.1; done
  ./rpp-node cluster drain --undo "worker-$workers" "${operator[@]}"
  wait "$job"
  # An emulated GPU is slower than one core, so the leader does not let it join.
  [ "${SCALE:-1}" != 1 ] || expect_only_the_gpu "$tasks_before"
}

# resident_kib prints the resident memory of the last worker and of its devices.
resident_kib() {
  local file devices total=0
  mapfile -t devices < <(grep -ls "^PPid:\s*$worker_pid$" /proc/[0-9]*/status)
  [ ${#devices[@]} -gt 0 ] || { echo 'the worker has no device process' >&2; return 1; }
  for file in "/proc/$worker_pid/status" "${devices[@]}"; do
    total=$((total + $(sed -n 's/^VmRSS:\s*\([0-9]*\).*/\1/p' "$file")))
  done
  echo "$total"
}

# show_gpu_memory prints the memory that is in use on NVIDIA's GPUs.
show_gpu_memory() {
  if command -v nvidia-smi > /dev/null; then nvidia-smi --query-gpu=memory.used --format=csv,noheader; fi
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
  local early late began tasks_before
  start_worker '' --device "$device"
  await_workers
  prove_samples 0 $(($1 / 4)) "${@:2}"
  show_gpu_memory
  early=$(resident_kib)
  tasks_before=$(gpu_tasks) began=$(milliseconds)
  prove_samples $(($1 / 4)) "$1" "${@:2}"
  late=$(resident_kib)
  echo "$1 proofs; the last $(($1 - $1 / 4)) took $(($(milliseconds) - began)) ms, and the memory went from $((early >> 10)) to $((late >> 10)) MiB"
  show_gpu_memory
  expect_only_the_gpu "$tasks_before"
  [ "$late" -le $((early * 3 / 2)) ] || { echo "the worker's memory grows"; return 1; }
}

scenario_serve() {
  local words word tasks_before
  IFS=, read -ra words <<< "$1"
  start_worker '' --device "$device"
  await_workers
  for word in "${words[@]}"; do
    tasks_before=$(gpu_tasks)
    RPP_AS=${validator[1]} "${@:2}" "$word" &
    wait $!
    expect_only_the_gpu "$tasks_before"
  done
}

# time_job NAME LIMIT prints the milliseconds of a job. It deletes the job, because a cluster proves the same files only once.
time_job() {
  local began
  began=$(milliseconds)
  submit "$1" "$dir/timed.proof" --max-workers "$2" --verbose > "$dir/timed.log" 2>&1
  echo -n " $(($(milliseconds) - began))"
  ./rpp-node jobs delete --fetched "${validator[@]}" > /dev/null
}

scenario_time() {
  local count=$1 threads=$2 limits name limit i memory_kib tasks_before
  IFS=, read -ra limits <<< "$3"
  memory_kib=$(sed -n 's/^MemTotal:\s*\([0-9]*\).*/\1/p' /proc/meminfo)
  assume_a_fast_link
  for ((i = 0; i < count; i++)); do
    start_worker "$((i * threads))-$(((i + 1) * threads - 1))" --device "$device" --threads "$threads" --memory "$((memory_kib * 3 / 4 / count))KiB"
  done
  await_workers
  for name in "${@:4}"; do
    tasks_before=$(gpu_tasks)
    echo -n "ms of submit, ${name##*/}, $count x $threads cores, $device: first"
    time_job "$name" "${limits[0]}"
    for limit in "${limits[@]}"; do
      echo -n "; at most $limit workers"
      for ((i = 0; i < ${SAMPLES:-5}; i++)); do time_job "$name" "$limit"; done
      mv "$dir/timed.log" "$dir/timed-$limit.log"
    done
    echo
    tail -n 60 "$dir"/timed-*.log # The last job of each series shows the leader's decision and the workers' shares.
    [ "$device" = cpu ] || expect_only_the_gpu "$tasks_before"
  done
}

./rpp-node dev --voters 1 --workers 0 --data "$dir/dev" --json > "$dir/dev.json" 2> "$dir/voter.log" &
await_node $! "$dir/dev.json"
"scenario_$scenario" "$@"
