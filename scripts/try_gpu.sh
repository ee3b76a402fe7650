#!/usr/bin/env bash
# Tests a real GPU in about half an hour, and writes one file that you can send to us:
#   scripts/try_gpu.sh [cuda:0]     builds the programs, runs all parts, and writes ./gpu-report.txt
#   scripts/try_gpu.sh pack DIR     only builds the folder DIR, for a machine without Go
#   scripts/try_gpu.sh pack NAME.tar.gz   builds an archive of such a folder, which is named try-gpu
#   DIR/try_gpu.sh [cuda:0]         runs all parts on that machine
#   scripts/try_gpu.sh sizes        only prints the sizes of the proofs, for the output of 'gpu check --json' as input
# A part that fails does not stop the later parts. The script exits with code 1 if a part has failed or is missing, and
# names each such part. The most important parts come first, so an interrupted run is still useful.
# The report names the CPU, the GPU with its UUID, and the driver. It contains no key, token, seed or trace.
# Run the script as root to include the check under systemd.
# CIRCUIT=NAME also times your own circuit, from the files NAME.circuit, NAME.statement and NAME.traces.
# The largest proofs are chosen to fit the GPU's memory. SCALE=10 chooses small proofs and ten times the time
# limits, for an emulated GPU.
set -uo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
goldens=prover/definition/testdata

# pack_folder DIR keeps the layout of the source, because the tests find their files by relative paths.
pack_folder() (
  set -e
  mkdir -p "$1"/{prover/gpu/internal/cuda,"$goldens"}
  dir=$(realpath "$1")
  cd "$here/.."
  cp scripts/try_gpu{,_cluster}.sh deploy/systemd/{rpp-worker.service,gpu.conf} "$dir"
  cp -r prover/gpu/internal/cuda/ptx "$dir/prover/gpu/internal/cuda"
  cp "$goldens"/*.{circuit,statement,traces,proof} "$dir/$goldens"
  basename -s .circuit "$goldens"/*.circuit > "$dir/golden.txt"
  export CGO_ENABLED=0
  go build -o "$dir/rpp-node" ./cmd/rpp-node
  go test -c -o "$dir/gpu.test" ./prover/gpu
)

pack_archive() (
  set -e
  temporary=$(mktemp -d)
  trap 'rm -rf "$temporary"' EXIT
  pack_folder "$temporary/try-gpu"
  tar -czf "$1" -C "$temporary" try-gpu
)

# fit MOST BYTES BYTES_PER_ROW prints the base-2 logarithm of the rows that fit into the bytes, from 12 to MOST.
fit() {
  local log_rows=$1
  while [ "$log_rows" -gt 12 ] && [ $(($3 << log_rows)) -gt "$2" ]; do log_rows=$((log_rows - 1)); done
  echo "$log_rows"
}

# sizes reads the output of 'gpu check --json'. It prints the base-2 logarithms of the rows of the benchmark and of the
# sample circuit, and the columns of the sample. Each proof needs less than 12 KiB of the GPU for a row. The benchmark
# keeps 10,496 of these bytes in one buffer, and a user's circuit must fit the largest buffer as a whole.
sizes() {
  local card usable buffer
  card=$(cat)
  usable=$(sed -n 's/.*"usable_memory_bytes": *\([0-9]*\).*/\1/p' <<< "$card")
  buffer=$(sed -n 's/.*"buffer_bytes": *\([0-9]*\).*/\1/p' <<< "$card")
  [ -n "$usable" ] || { echo "try_gpu: the output of 'gpu check --json' lacks usable_memory_bytes" >&2; return 1; }
  if [ -z "$buffer" ] || [ "$buffer" -gt "$usable" ]; then buffer=$usable; fi
  echo "$(fit "$(fit 20 "$usable" 12288)" "$buffer" 10496) $(fit 18 "$buffer" 12288) 256"
}

case ${1:-} in
  pack)
    target=${2:?usage: scripts/try_gpu.sh pack DIR or NAME.tar.gz}
    if [[ $target = *.tar.gz ]]; then pack_archive "$target"; else pack_folder "$target"; fi
    exit ;;
  sizes) sizes; exit ;;
  -h | --help) sed -n '2,/^set /s/^# \?//p' "$self"; exit ;;
esac

# Every one of these parts must pass. The other parts need root or NVIDIA's tools, and may be skipped.
required=(cards answers times golden-files golden {circuit,hiding,babybear,cluster}{,-cpu,-same} same throughput feed cpu bench-{small,large})
if [ -n "${CIRCUIT:-}" ]; then
  for file in "$CIRCUIT".{circuit,statement,traces}; do
    [ -r "$file" ] || { echo "try_gpu: CIRCUIT names the file $file, which cannot be read" >&2; exit 2; }
  done
  [[ $CIRCUIT = /* ]] || CIRCUIT=$PWD/$CIRCUIT
  required+=(yours{,-cpu,-same})
fi

# No command may reach a cluster of the caller, or remember the cluster of this script.
unset "${!RPP_@}"
export RPP_REMEMBER=off

gpu=${1:-cuda:0} report=$PWD/gpu-report.txt running='' group='' service=''
passed=() failed=() skipped=() comparisons=()
: > "$report" || exit
work=$(mktemp -d) || exit

# say prints its input, and adds it to the report.
say() { tee -a "$report"; }

# among WORD LIST... succeeds if the list contains the word.
among() { [[ " ${*:2} " = *" $1 "* ]]; }

# keep_output adds the output of the running part to the report, without any join token.
keep_output() {
  sed -E 's/rpp[0-9]+\.[A-Za-z0-9_.=-]{20,}/(token)/g' "$work/$running.log" >> "$report"
  echo >> "$report"
  running=''
}

# await_part returns the exit code of the running part, and kills every process that the part has left.
await_part() {
  local code=0
  wait "$group" 2> /dev/null || code=$?
  kill -KILL -- "-$group" 2> /dev/null
  group=''
  return "$code"
}

# finish ends the report, even after an interruption, and gives the exit code.
finish() {
  local part missing=()
  trap '' INT TERM HUP # A second interruption must not prevent the clean-up.
  if [ -n "$group" ]; then
    kill "$group" 2> /dev/null
    await_part
  fi
  [ -z "$running" ] || keep_output
  for part in "${required[@]}"; do
    among "$part" "${passed[@]}" || missing+=("$part")
  done
  {
    [ ${#comparisons[@]} = 0 ] || printf '%s\n' "${comparisons[@]}"
    echo "try_gpu failed=${#failed[@]}${failed[*]:+: ${failed[*]};} skipped=${#skipped[@]}${skipped[*]:+: ${skipped[*]}}"
    echo "try_gpu missing=${#missing[@]}${missing[*]:+: ${missing[*]}}"
  } | say
  rm -rf "$work" ${service:+"$service"}
  echo "Please send us this one file: $report"
  exit $((${#failed[@]} + ${#missing[@]} > 0))
}
trap finish EXIT
trap exit INT TERM HUP

# skip NAME REASON records a part that cannot run here.
skip() {
  echo "== $1: skipped, because $2" | say
  skipped+=("$1")
}

# judge NAME VERDICT [NOTE] records the result of a part.
judge() {
  if [ "$2" = ok ]; then passed+=("$1"); else failed+=("$1"); fi
  echo "== $1: $2${3:+ ($3)}" | say
}

# step SECONDS NAME COMMAND... runs a part. The report gets all of its output, and the terminal gets the end.
step() {
  local log=$work/$2.log limit=$(($1 * ${SCALE:-1})) began=$SECONDS verdict=ok
  command -v "$3" > /dev/null || { skip "$2" "$3 is not installed"; return; }
  echo "== $2: running for at most $limit s"
  echo "\$ ${*:3}" > "$log"
  running=$2
  # timeout leads a new process group. It kills itself with that group, so even a process that is stuck in the driver
  # cannot hold up the script. It runs in the background, because bash handles no signal during a foreground command.
  timeout --kill-after=10 "$limit" "${@:3}" >> "$log" 2>&1 < /dev/null &
  group=$!
  await_part || verdict="FAILED with exit code $?"
  if [ "$verdict" != ok ] && [ $((SECONDS - began)) -ge "$limit" ]; then verdict="FAILED, because it timed out after $limit s"; fi
  ! grep -qE 'continued on the CPU|made on the CPU|a GPU has failed' "$log" || verdict='FAILED, because the CPU had to take over'
  tail -n 8 "$log"
  judge "$2" "$verdict" "$((SECONDS - began)) s"
  keep_output
}

# gpu_tests SECONDS NAME SCALE FLAG... runs tests of the package prover/gpu.
gpu_tests() {
  step "$1" "$2" env -C prover/gpu RPP_TEST_GPU="$gpu" SCALE="$3" "$here/gpu.test" -test.v "${@:4}"
}

# golden_files checks that the folder has the files of every golden circuit that was packed.
golden_files() {
  local name file absent=()
  [ -s golden.txt ] || { judge golden-files 'FAILED, because the list of the golden circuits is missing or empty'; return; }
  while read -r name; do
    for file in "$name".{circuit,statement,traces,proof}; do
      [ -s "$goldens/$file" ] || absent+=("$file")
    done
  done < golden.txt
  if [ ${#absent[@]} = 0 ]; then
    judge golden-files ok "$(wc -l < golden.txt) circuits"
  else
    judge golden-files "FAILED, because these files are missing: ${absent[*]}"
  fi
}

# sandbox prints the settings of the worker's unit and of the GPU drop-in as options of systemd-run. It leaves out
# the worker's command, user and directories, so that an installed worker is not touched.
sandbox() {
  local group groups
  sed -n '/^\[Service\]/,/^\[Install\]/p' rpp-worker.service gpu.conf | grep -E '^[A-Za-z]+=' |
    grep -vE '^(ExecStart=|ExecStartPre=\+chown|After=|WantedBy=|User=|Environment|StateDirectory|CacheDirectory|Restart|SupplementaryGroups=)' |
    sed 's/^/--property=/'
  read -ra groups < <(sed -n 's/^SupplementaryGroups=//p' gpu.conf)
  for group in "${groups[@]}"; do
    ! getent group "$group" > /dev/null || echo "--property=SupplementaryGroups=$group"
  done
}

# under_systemd runs a copy of the program, because the service cannot see /home or /tmp.
under_systemd() {
  local settings
  if ! systemd-run --no-ask-password --quiet --wait --collect true 2> /dev/null || ! service=$(mktemp -d /var/lib/rpp-try-gpu.XXXXXX); then
    skip systemd 'it needs root and a running systemd'
    return
  fi
  chmod 755 "$service" && install -m 755 rpp-node "$service"
  mapfile -t settings < <(sandbox)
  step 190 systemd systemd-run --quiet --wait --pipe --collect --property=DynamicUser=yes --property=RuntimeMaxSec=180 \
    "${settings[@]}" "$service/rpp-node" gpu check "$gpu"
}

# time_of NAME prints the time of the proof that a part has made.
time_of() {
  among "$1" "${passed[@]}" || { echo missing; return; }
  sed -n 's/.*"\(prove\|job\)_ms": *\([0-9]*\).*/\2 ms/p' "$work/$1.log"
}

# compare NAME checks that the GPU and the CPU have made the same proof, and notes their times for the end of the report.
compare() {
  step 10 "$1-same" cmp "$work/$1.gpu" "$work/$1.cpu"
  comparisons+=("time of $1: GPU $(time_of "$1"), CPU $(time_of "$1-cpu")")
}

# time_circuit NAME FILES [FLAG...] proves a user's circuit on the GPU and on the CPU. Unlike in the benchmarks, the
# whole trace is uploaded.
time_circuit() {
  local prove=(./rpp-node prove --circuit "$2.circuit" --statement "$2.statement" --traces "$2.traces" --json "${@:3}")
  step 180 "$1" "${prove[@]}" --device "$gpu" --out "$work/$1.gpu"
  step 300 "$1-cpu" "${prove[@]}" --device cpu --out "$work/$1.cpu"
  compare "$1"
}

# sample NAME COLUMNS [FLAG...] writes the files of a sample circuit.
sample() {
  step 60 "$1-sample" ./rpp-node circuits sample "$work/$1" --log-rows "$sample_rows" --columns "$2" "${@:3}"
}

if [ -f "$here/../go.mod" ] && [ ! -e "$here/rpp-node" ]; then
  step 1200 build bash "$self" pack "$work/packed"
  here=$work/packed
fi
cd "$here" || exit

{
  echo "try_gpu on $gpu, $(date -u +%FT%TZ)"
  echo "$(uname -srm); $(nproc) threads of$(sed -n 's/^model name[^:]*://p' /proc/cpuinfo | head -n 1); $(grep MemTotal /proc/meminfo | tr -s ' ')"
  ./rpp-node version
  cat /proc/driver/nvidia/version 2> /dev/null
} 2>&1 | say
step 20 cards ./rpp-node gpu list --json
step 10 driver nvidia-smi --format=csv \
  --query-gpu=name,uuid,pci.bus_id,driver_version,memory.total,memory.used,clocks.max.sm,power.limit,pcie.link.gen.max,pcie.link.width.current,ecc.mode.current
step 300 answers ./rpp-node gpu check "$gpu" --json
# The driver has now cached the kernels, so the start-up is that of every later process.
step 600 times ./rpp-node gpu check "$gpu" --times --json

if among answers "${passed[@]}" && read -r bench_rows sample_rows sample_columns < <(sizes < "$work/answers.log"); then
  echo "The GPU's memory allows 2^$bench_rows rows in the benchmark, and 2^$sample_rows rows in the sample circuits." | say
else
  bench_rows=15 sample_rows=15 sample_columns=256
  echo "The GPU's memory is not known, so the proofs have 2^$sample_rows rows." | say
fi
proof=(--family state --variant block-512) runs=8 in_flight=1,4
if [ "${SCALE:-1}" != 1 ]; then
  proof=(--family state --variant block-4 --profile fast) runs=1 in_flight=2
  bench_rows=12 sample_rows=12 sample_columns=8
fi

golden_files
gpu_tests 180 golden 1 -test.run '^TestGoldenCircuits$'

head -c 32 /dev/urandom > "$work/seed" # With one seed, a hiding circuit gives the same proof twice.
sample circuit "$sample_columns"
time_circuit circuit "$work/circuit"
sample hiding $((sample_columns / 2)) --field babybear --hiding
time_circuit hiding "$work/hiding" --seed-file "$work/seed"
sample babybear "$sample_columns" --field babybear
time_circuit babybear "$work/babybear"
rm -f "$work"/{hiding,babybear}.traces
[ -z "${CIRCUIT:-}" ] || time_circuit yours "$CIRCUIT" --seed-file "$work/seed"

sample warm-up "$sample_columns" --seed 2
step 300 cluster bash try_gpu_cluster.sh "$gpu" "$work/warm-up" "$work/circuit" "$work/cluster.gpu"
step 300 cluster-cpu bash try_gpu_cluster.sh cpu "$work/warm-up" "$work/circuit" "$work/cluster.cpu"
compare cluster

gpu_tests 600 same 10 -test.skip 'OnStandIn|GoldenCircuits'
step 120 throughput ./rpp-node bench throughput --device "$gpu" "${proof[@]}" --runs $runs --in-flight $in_flight
# The object "gpu" has the waits, launches and copied bytes of all runs together.
step 60 feed ./rpp-node bench families --device "$gpu" "${proof[@]}" --runs $runs --json
step 120 cpu ./rpp-node bench families "${proof[@]}" --runs $runs
step 60 bench-small ./rpp-node bench --device "$gpu" --log-rows $((bench_rows - 3)) --json
step 120 bench-large ./rpp-node bench --device "$gpu" --log-rows "$bench_rows" --json

under_systemd
step 180 memcheck compute-sanitizer --error-exitcode 1 ./rpp-node gpu check "$gpu"
step 180 racecheck compute-sanitizer --tool racecheck --error-exitcode 1 ./rpp-node gpu check "$gpu"
step 60 profile nsys profile --stats=true -o "$work/profile" ./rpp-node bench families --device "$gpu" "${proof[@]}" --runs 2
