#!/usr/bin/env bash
# Tests and times a real GPU, and writes one file that you can send to us:
#   scripts/try_gpu.sh [cuda:0] [PART...]     builds the programs, runs the parts, and writes ./gpu-report.txt
#   scripts/try_gpu.sh pack DIR [PART...]     only builds the folder DIR, for a machine without Go and Rust
#   scripts/try_gpu.sh pack NAME.tar.gz [PART...]   builds an archive of such a folder, which is named try-gpu
#   DIR/try_gpu.sh [cuda:0] [PART...]         runs the parts on that machine
#   scripts/try_gpu.sh sizes                  only prints the sizes of the proofs, for the output of 'gpu check --json' as input
# Each part ends within eight minutes. The default is the first six parts. Building the others needs cargo.
#   check      the rates of the kernels, the start-up time, and the golden circuits
#   proofs     plain and hiding proofs, and a job of a cluster, on the GPU and on the CPU
#   kernels    the tests of the kernels, including two programs that exhaust the GPU's memory
#   limits     a proof of over 2^32 extended cells, a GPU that joins a CPU's proof, and 1,000 proofs in one worker
#   families   the benchmarks of a built-in family
#   tools      compute-sanitizer, nsys and systemd, as far as they are installed
#   crate      the crate's bytes and times on the GPU and on the CPU, beside Plonky3
#   fields     the same times for a circuit of degree 8 and one over Goldilocks
#   commands   the times of 'prove' and 'submit' for three of those circuits
#   splits     the times of splits on workers with one core and with four cores, which needs no GPU
#   open       the time of a proof that stays open to helpers but gets none, which needs no GPU
# A step that fails does not stop the later steps. The script exits with code 1 if a step has failed or is missing, and
# names each such step. The most important parts come first, so an interrupted run is still useful.
# The report names the CPU, the GPU with its UUID, and the driver. It contains no key, token, seed or trace.
# Run the script as root to include the check under systemd.
# CIRCUIT=NAME also times your own circuit, from the files NAME.circuit, NAME.statement and NAME.traces.
# CPU=NAME tunes Plonky3 for another machine's CPU, such as x86-64-v4. SAMPLES is the number of later calls (default: 5).
# The largest proofs are chosen to fit the GPU's memory. SCALE=10 chooses small proofs and ten times the time
# limits, for an emulated GPU.
set -uo pipefail
self=$(realpath "$0")
here=$(dirname "$self")
goldens=(prover/definition/testdata prover/usercircuit/testdata)
# Each of these packages has a program with its tests.
declare -A tested=([narrow]=prover/gpu/internal/steps [goldilocks]=prover/gpu/internal/goldilocks/steps)
part_seconds=480

# The steps of each part that must pass. Its other steps need root, NVIDIA's tools or a large machine, and may be skipped.
declare -A steps_of=(
  [check]='times golden-files golden golden-goldilocks'
  [proofs]=$(echo {circuit,hiding,babybear,cluster}{,-cpu,-same})
  [kernels]='same same-goldilocks'
  [limits]='join join-same endurance'
  [families]='throughput feed cpu bench-small bench-large'
  [tools]=''
  [crate]='tuned crate-bytes crate-cluster crate-times'
  [fields]='tuned fields-degree-8 fields-goldilocks'
  [commands]='prove-gpu prove-cpu submit-gpu submit-cpu'
  [splits]=splits-small
  [open]=open-proof
)

# among WORD LIST... succeeds if the list contains the word.
among() { [[ " ${*:2} " = *" $1 "* ]]; }

# choose_parts PART... sets parts.
choose_parts() {
  local part
  parts=("$@")
  [ $# -gt 0 ] || parts=(check proofs kernels limits families tools)
  for part in "${parts[@]}"; do
    among "$part" "${!steps_of[@]}" || { echo "try_gpu: there is no part '$part'; see --help" >&2; exit 2; }
  done
}

# any_part PART... succeeds if one of these parts was chosen.
any_part() {
  local part
  for part; do
    if among "$part" "${parts[@]}"; then return; fi
  done
  return 1
}

# pack_folder DIR keeps the layout of the source, because the tests find their files by relative paths.
pack_folder() (
  set -e
  mkdir -p "$1"
  dir=$(realpath "$1")
  cd "$here/.."
  cp scripts/try_gpu{,_cluster}.sh deploy/systemd/{rpp-worker.service,gpu.conf} "$dir"
  cp -r --parents prover/gpu/internal/cuda/ptx "${goldens[@]}" "$dir"
  find "${goldens[@]}" -maxdepth 1 -name '*.circuit' | sed 's/[.]circuit$//' | sort > "$dir/golden.txt"
  export CGO_ENABLED=0
  go build -o "$dir/rpp-node" ./cmd/rpp-node
  for package in "${tested[@]}"; do
    go test -c -ldflags=-s -o "$dir/$package/gpu.test" "./$package"
  done
  if any_part crate fields commands splits open; then
    speed=$(scripts/compare_rust.sh build --cpu "${CPU:-native}")
    cp "$speed" "$dir/speed"
    rustc --print cfg -C "target-cpu=${CPU:-native}" | sed -n 's/^target_feature="\(avx2\|avx512f\|neon\)"$/\1/p' > "$dir/speed-features.txt"
  fi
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

usable_bytes() { sed -n 's/.*"usable_memory_bytes": *\([0-9]*\).*/\1/p'; }

# sizes reads the output of 'gpu check --json'. It prints the base-2 logarithms of the rows of the benchmark and of the
# sample circuit, and the columns of the sample. Each proof needs less than 12 KiB of the GPU for a row. The benchmark
# keeps 10,496 of these bytes in one buffer, and a user's circuit must fit the largest buffer as a whole.
sizes() {
  local card usable buffer
  card=$(cat)
  usable=$(usable_bytes <<< "$card")
  buffer=$(sed -n 's/.*"buffer_bytes": *\([0-9]*\).*/\1/p' <<< "$card")
  [ -n "$usable" ] || { echo "try_gpu: the output of 'gpu check --json' lacks usable_memory_bytes" >&2; return 1; }
  if [ -z "$buffer" ] || [ "$buffer" -gt "$usable" ]; then buffer=$usable; fi
  echo "$(fit "$(fit 20 "$usable" 12288)" "$buffer" 10496) $(fit 18 "$buffer" 12288) 256"
}

case ${1:-} in
  pack)
    target=${2:?usage: scripts/try_gpu.sh pack DIR or NAME.tar.gz}
    choose_parts "${@:3}"
    if [[ $target = *.tar.gz ]]; then pack_archive "$target"; else pack_folder "$target"; fi
    exit ;;
  sizes) sizes; exit ;;
  -h | --help) sed -n '2,/^set /s/^# \?//p' "$self"; exit ;;
esac

gpu=cuda:0
if [ $# -gt 0 ] && ! among "$1" "${!steps_of[@]}"; then
  gpu=$1
  shift
fi
choose_parts "$@"
required=()
if any_part check proofs kernels limits families tools crate fields commands; then required=(cards answers); fi
for part in "${parts[@]}"; do
  read -ra steps <<< "${steps_of[$part]}"
  required+=("${steps[@]}")
done
if [ -n "${CIRCUIT:-}" ] && among proofs "${parts[@]}"; then
  for file in "$CIRCUIT".{circuit,statement,traces}; do
    [ -r "$file" ] || { echo "try_gpu: CIRCUIT names the file $file, which cannot be read" >&2; exit 2; }
  done
  [[ $CIRCUIT = /* ]] || CIRCUIT=$PWD/$CIRCUIT
  required+=(yours{,-cpu,-same})
fi

# No command may reach a cluster of the caller, or remember the cluster of this script.
unset "${!RPP_@}"
export RPP_REMEMBER=off

report=$PWD/gpu-report.txt running='' group='' service='' deadline=''
passed=() failed=() skipped=() comparisons=()
: > "$report" || exit
work=$(mktemp -d) || exit

# say prints its input, and adds it to the report.
say() { tee -a "$report"; }

# keep_output adds the output of the running step to the report, without any join token.
keep_output() {
  sed -E 's/rpp[0-9]+\.[A-Za-z0-9_.=-]{20,}/(token)/g' "$work/$running.log" >> "$report"
  echo >> "$report"
  running=''
}

# await_step returns the exit code of the running step, and kills every process that the step has left.
await_step() {
  local code=0
  wait "$group" 2> /dev/null || code=$?
  kill -KILL -- "-$group" 2> /dev/null
  group=''
  return "$code"
}

# finish ends the report, even after an interruption, and gives the exit code.
finish() {
  local name missing=()
  trap '' INT TERM HUP # A second interruption must not prevent the clean-up.
  if [ -n "$group" ]; then
    kill "$group" 2> /dev/null
    await_step
  fi
  [ -z "$running" ] || keep_output
  for name in "${required[@]}"; do
    among "$name" "${passed[@]}" || missing+=("$name")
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

# skip NAME REASON records a step that cannot run here.
skip() {
  echo "== $1: skipped, because $2" | say
  skipped+=("$1")
}

# judge NAME VERDICT [NOTE] records the result of a step.
judge() {
  if [ "$2" = ok ]; then passed+=("$1"); else failed+=("$1"); fi
  echo "== $1: $2${3:+ ($3)}" | say
}

# step SECONDS NAME COMMAND... runs a step. The report gets all of its output, and the terminal gets the end.
step() {
  local log=$work/$2.log limit=$(($1 * ${SCALE:-1})) began=$SECONDS verdict=ok
  command -v "$3" > /dev/null || { skip "$2" "$3 is not installed"; return; }
  if [ -n "$deadline" ] && [ "$limit" -gt $((deadline - SECONDS)) ]; then limit=$((deadline - SECONDS)); fi
  [ "$limit" -gt 0 ] || { judge "$2" 'FAILED, because its part has no time left'; return; }
  echo "== $2: running for at most $limit s"
  echo "\$ ${*:3}" > "$log"
  running=$2
  # timeout leads a new process group. It kills itself with that group, so even a process that is stuck in the driver
  # cannot hold up the script. It runs in the background, because bash handles no signal during a foreground command.
  timeout --kill-after=10 "$limit" "${@:3}" >> "$log" 2>&1 < /dev/null &
  group=$!
  await_step || verdict="FAILED with exit code $?"
  if [ "$verdict" != ok ] && [ $((SECONDS - began)) -ge "$limit" ]; then verdict="FAILED, because it timed out after $limit s"; fi
  ! grep -qE 'continued on the CPU|made on the CPU|a GPU has failed' "$log" || verdict='FAILED, because the CPU had to take over'
  tail -n 8 "$log"
  judge "$2" "$verdict" "$((SECONDS - began)) s"
  keep_output
}

# gpu_tests SECONDS NAME SCALE FLAG... runs tests of the GPU's steps, for the 31-bit fields and then for Goldilocks.
gpu_tests() {
  local run=(RPP_TEST_GPU="$gpu" SCALE="$3" ./gpu.test -test.v "${@:4}")
  step "$1" "$2" env -C "${tested[narrow]}" "${run[@]}"
  step "$1" "$2-goldilocks" env -C "${tested[goldilocks]}" "${run[@]}"
}

# golden_files checks that the folder has the files of every golden circuit that was packed.
golden_files() {
  local name file absent=()
  [ -s golden.txt ] || { judge golden-files 'FAILED, because the list of the golden circuits is missing or empty'; return; }
  while read -r name; do
    for file in "$name".{circuit,statement,traces,proof}; do
      [ -s "$file" ] || absent+=("${file##*/}")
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

# time_of NAME prints the time of the proof that a step has made.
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

# on_cluster SECONDS NAME SCENARIO DEVICE ARGUMENT... runs a step that has a cluster of its own.
on_cluster() { step "$1" "$2" bash try_gpu_cluster.sh "$work" "${@:3}"; }

# dump NAME SHAPE SUITE writes the files of a circuit of the speed program.
dump() {
  local file
  step 120 "$1-files" env RPP_DUMP="$work/dump" ./speed calls --shapes "$2" --suites "$3" --provers cpu --calls 0
  for file in "$work"/dump/*; do mv "$file" "$work/$1.${file##*.}"; done
}

# time_prove DEVICE NAME... prints the wall time of 'prove', which is a new process for each proof.
time_prove() {
  local name i began
  for name in "${@:2}"; do
    echo -n "ms of prove, ${name##*/}, $1:"
    for ((i = 0; i < ${SAMPLES:-5}; i++)); do
      began=${EPOCHREALTIME/[.,]/}
      ./rpp-node prove "$name" --device "$1" --overwrite > /dev/null || return
      echo -n " $(((${EPOCHREALTIME/[.,]/} - began) / 1000))"
    done
    echo
  done
}
export -f time_prove

part_check() {
  # The driver has now cached the kernels, so the start-up is that of every later process.
  step 300 times ./rpp-node gpu check "$gpu" --times --json
  golden_files
  gpu_tests 180 golden 1 -test.run '^TestGoldenCircuits$'
}

part_proofs() {
  sample circuit "$sample_columns"
  time_circuit circuit "$work/circuit"
  sample hiding $((sample_columns / 2)) --field babybear --hiding
  time_circuit hiding "$work/hiding" --seed-file "$work/seed"
  sample babybear "$sample_columns" --field babybear
  time_circuit babybear "$work/babybear"
  [ -z "${CIRCUIT:-}" ] || time_circuit yours "$CIRCUIT" --seed-file "$work/seed"

  sample warm-up "$sample_columns" --seed 2
  on_cluster 300 cluster job "$gpu" "$work/warm-up" "$work/circuit" "$work/cluster.gpu"
  on_cluster 300 cluster-cpu job cpu "$work/warm-up" "$work/circuit" "$work/cluster.cpu"
  compare cluster
}

part_kernels() { gpu_tests $part_seconds same 10 -test.skip 'OnStandIn|GoldenCircuits'; }

part_limits() {
  if [ "$bench_rows" = 20 ] && [ "$usable_gib" -ge 24 ] && [ "$memory_gib" -ge 48 ]; then
    sample_rows=20 sample huge 520 --hiding # Hiding doubles the rows, and the blow-up is 4.
    time_circuit huge "$work/huge" --seed-file "$work/seed"
    rm "$work/huge.traces"
  else
    skip huge 'it needs 24 GiB of the GPU and 48 GiB of main memory'
  fi
  sample_rows=$long_rows sample long "$sample_columns"
  step 180 join-whole ./rpp-node prove "$work/long" --device cpu --out "$work/join.cpu"
  on_cluster 180 join join "$gpu" "$work/long" "$work/join.gpu"
  step 10 join-same cmp "$work/join.gpu" "$work/join.cpu"
  on_cluster 300 endurance endure "$gpu" "$endured" --log-rows 12 --columns 8
}

part_families() {
  step 120 throughput ./rpp-node bench throughput --device "$gpu" "${proof[@]}" --runs $runs --in-flight $in_flight
  # The object "gpu" has the waits, launches and copied bytes of all runs together.
  step 60 feed ./rpp-node bench families --device "$gpu" "${proof[@]}" --runs $runs --json
  step 120 cpu ./rpp-node bench families "${proof[@]}" --runs $runs
  step 60 bench-small ./rpp-node bench --device "$gpu" --log-rows $((bench_rows - 3)) --json
  step 120 bench-large ./rpp-node bench --device "$gpu" --log-rows "$bench_rows" --json
}

part_tools() {
  under_systemd
  step 180 memcheck compute-sanitizer --error-exitcode 1 ./rpp-node gpu check "$gpu"
  step 180 racecheck compute-sanitizer --tool racecheck --error-exitcode 1 ./rpp-node gpu check "$gpu"
  step 60 profile nsys profile --stats=true -o "$work/profile" ./rpp-node bench families --device "$gpu" "${proof[@]}" --runs 2
}

# check_tuning fails if this CPU has vectors that Plonky3 was not built for, because the ratios would then flatter us.
check_tuning() {
  local feature
  for feature in avx512f avx2; do
    if grep -qw "$feature" /proc/cpuinfo && ! grep -qx "$feature" speed-features.txt; then
      judge tuned "FAILED, because Plonky3 was built without $feature; pack again with CPU set for this machine"
      return
    fi
  done
  judge tuned ok "Plonky3 uses $(xargs < speed-features.txt)"
}

part_crate() {
  local bytes=(./speed calls --suites poseidon2-w16 --pow-bits 0 --calls 0)
  check_tuning
  step 60 crate-bytes "${bytes[@]}" --provers "plonky3,$gpu" --shapes "$compared_shapes"
  on_cluster 90 crate-cluster serve "$gpu" "$compared_shapes" "${bytes[@]}" --provers plonky3,cluster --shapes
  step $part_seconds crate-times ./speed calls --shapes "$timed_shapes" --suites poseidon2-w16 --provers "plonky3,cpu,$gpu" --calls "${SAMPLES:-5}"
}

part_fields() {
  local calls=(./speed calls --provers "plonky3,cpu,$gpu" --calls "${SAMPLES:-5}")
  check_tuning
  step 240 fields-degree-8 "${calls[@]}" --shapes "$shape_b" --suites poseidon2-w16
  step 240 fields-goldilocks "${calls[@]}" --shapes "$shape_h" --suites poseidon2-w8,keccak
}

part_commands() {
  local names=("$work"/{wide,narrow,masked})
  dump wide "$wide" poseidon2-w16
  dump narrow "$narrow" poseidon2-w16
  dump masked "$masked" poseidon2-w16
  step 120 prove-gpu bash -c 'time_prove "$@"' - "$gpu" "${names[@]}"
  step 120 prove-cpu bash -c 'time_prove "$@"' - cpu "${names[@]}"
  on_cluster 120 submit-gpu time "$gpu" 1 "$cores" 1 "${names[@]}"
  on_cluster 120 submit-cpu time cpu 1 "$cores" 1 "${names[@]}"
}

# Two cores are left to the voter and to the client, unless the machine is small.
part_splits() {
  local names=("$work"/{a,b,h}) small=$((cores > 18 ? 16 : cores > 4 ? cores - 2 : cores))
  dump a "$shape_a" keccak
  dump b "$shape_b" poseidon2-w16
  dump h "$shape_h" poseidon2-w8
  on_cluster 360 splits-small time cpu "$small" 1 "$small,1" "${names[@]}"
  if [ "$cores" -ge 16 ]; then
    on_cluster 120 splits-large time cpu 4 4 4,1 "${names[@]}"
  else
    skip splits-large 'it needs 16 cores'
  fi
}

# A proof of at least four seconds stays open to helpers, unless it may have only one worker.
part_open() {
  dump open "$shape_open" poseidon2-w16
  on_cluster 420 open-proof time cpu 1 "$cores" 16,1 "$work/open"
}

if [ -f "$here/../go.mod" ] && [ ! -e "$here/rpp-node" ]; then
  step 2400 build bash "$self" pack "$work/packed" "${parts[@]}"
  here=$work/packed
fi
cd "$here" || exit
export RPP_NODE=$here/rpp-node

cores=$(nproc)
memory_gib=$(($(sed -n 's/^MemTotal:\s*\([0-9]*\).*/\1/p' /proc/meminfo) >> 20))
{
  echo "try_gpu ${parts[*]} on $gpu, $(date -u +%FT%TZ)"
  echo "$(uname -srm); $cores threads of$(sed -n 's/^model name[^:]*://p' /proc/cpuinfo | head -n 1); $memory_gib GiB"
  ./rpp-node version
  cat /proc/driver/nvidia/version 2> /dev/null
} 2>&1 | say

deadline=$((SECONDS + part_seconds * ${SCALE:-1})) # The first part includes the GPU's test.
bench_rows=15 sample_rows=15 sample_columns=256 usable_gib=0
if among answers "${required[@]}"; then
  step 20 cards ./rpp-node gpu list --json
  step 10 driver nvidia-smi --format=csv \
    --query-gpu=name,uuid,pci.bus_id,driver_version,memory.total,memory.used,clocks.max.sm,power.limit,pcie.link.gen.max,pcie.link.width.current,ecc.mode.current
  step 300 answers ./rpp-node gpu check "$gpu" --json
  if among answers "${passed[@]}" && fitting=$(sizes < "$work/answers.log"); then
    read -r bench_rows sample_rows sample_columns <<< "$fitting"
    usable_gib=$(($(usable_bytes < "$work/answers.log") >> 30))
    echo "The GPU's memory allows 2^$bench_rows rows in the benchmark, and 2^$sample_rows rows in the sample circuits." | say
  else
    echo "The GPU's memory is not known, so the proofs have 2^$sample_rows rows." | say
  fi
fi

head -c 32 /dev/urandom > "$work/seed" # With one seed, a hiding circuit gives the same proof twice.
proof=(--family state --variant block-512) runs=8 in_flight=1,4 long_rows=$((bench_rows + 1)) endured=1000
# Each of the timed shapes takes Plonky3 over a second on 16 cores, and needs up to 16 GiB.
wide=keccak-w16+4 narrow=cubic-17x50+4 masked=hiding-14x261+2
timed_shapes=$wide,poseidon2-17+1,$narrow,cubic-16x64+4,recursion-17x80+2,$masked,hiding-17x50+1
compared_shapes=keccak-w16+1,cubic-17x50,recursion-17x80
shape_a=hiding-14x261+2 shape_b=ten-tables+2 shape_h=h-13+1 shape_open=hiding-14x261+5
if [ "${SCALE:-1}" != 1 ]; then
  proof=(--family state --variant block-4 --profile fast) runs=1 in_flight=2 long_rows=12 endured=8
  bench_rows=12 sample_rows=12 sample_columns=8
  wide=cubic-12x8+1 narrow=cubic-10x50+3 masked=hiding-7x261+1
  timed_shapes=$wide compared_shapes=$narrow
  shape_a=$masked shape_b=$narrow shape_h=h-13 shape_open=$masked
fi

for part in "${parts[@]}"; do
  "part_$part"
  rm -f "$work"/*.traces
  deadline=$((SECONDS + part_seconds * ${SCALE:-1}))
done
