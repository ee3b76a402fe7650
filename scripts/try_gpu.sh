#!/usr/bin/env bash
# Tests a real GPU for at most about twenty minutes, and writes a report that you can send to us:
#   scripts/try_gpu.sh [cuda:0]     builds the programs, runs the checks, and writes ./gpu-report.txt
#   scripts/try_gpu.sh pack DIR     only builds the folder DIR, for a machine without Go
#   DIR/try_gpu.sh [cuda:0]         runs the checks on that machine
# The most important checks come first, so an interrupted run is still useful. The report names the CPU, the
# GPU with its UUID, and the driver. Run the script as root to include the check under systemd.
# SCALE=10 chooses small proofs, which an emulated GPU can finish.
set -uo pipefail
here=$(dirname "$(realpath "$0")")

pack() (
  set -e
  mkdir -p "$1/internal/cuda"
  dir=$(realpath "$1")
  cd "$here/.."
  export CGO_ENABLED=0
  go build -o "$dir/rpp-node" ./cmd/rpp-node
  go test -c -o "$dir/gpu.test" ./prover/gpu
  cp -r prover/gpu/internal/cuda/ptx "$dir/internal/cuda"
  cp scripts/try_gpu.sh deploy/systemd/{rpp-worker.service,gpu.conf} "$dir"
)

if [ "${1:-}" = pack ]; then
  pack "${2:?usage: scripts/try_gpu.sh pack DIR}"
  exit
fi

gpu=${1:-cuda:0} report=$PWD/gpu-report.txt failed=() skipped=()
: > "$report" || exit
work=$(mktemp -d) || exit
trap 'rm -rf "$work" ${service:+"$service"}' EXIT
if [ ! -x "$here/gpu.test" ]; then
  pack "$work"
  [ $? = 0 ] || exit 1 # 'pack || exit' would switch off its 'set -e'.
  here=$work
fi
cd "$here" || exit

# say prints its input, and adds it to the report.
say() { tee -a "$report"; }

# skip NAME REASON records a check that cannot run here.
skip() {
  echo "== $1: skipped, because $2" | say
  skipped+=("$1")
}

# step SECONDS NAME COMMAND... runs a check. The report gets all of its output, and the terminal gets the end.
step() {
  local log=$work/log began=$SECONDS verdict=ok
  command -v "$3" > /dev/null || { skip "$2" "$3 is not installed"; return; }
  timeout --foreground "$1" "${@:3}" > "$log" 2>&1 < /dev/null || verdict="FAILED with exit code $?"
  ! grep -qE 'continued on the CPU|a GPU has failed' "$log" || verdict='FAILED, because the CPU had to take over'
  [ "$verdict" = ok ] || failed+=("$2")
  echo "== $2: $verdict ($((SECONDS - began)) s)" | say
  { echo "\$ ${*:3}"; cat "$log"; echo; } >> "$report"
  tail -n 8 "$log"
}

# sandbox prints the settings of the worker's unit and of the GPU drop-in as options of systemd-run. It leaves out
# the worker's command, user and directories, so that an installed worker is not touched.
sandbox() {
  local group
  sed -n '/^\[Service\]/,/^\[Install\]/p' rpp-worker.service gpu.conf | grep -E '^[A-Za-z]+=' |
    grep -vE '^(ExecStart=|ExecStartPre=\+chown|After=|WantedBy=|User=|Environment|StateDirectory|CacheDirectory|Restart|SupplementaryGroups=)' |
    sed 's/^/--property=/'
  for group in $(sed -n 's/^SupplementaryGroups=//p' gpu.conf); do
    ! getent group "$group" > /dev/null || echo "--property=SupplementaryGroups=$group"
  done
}

proof=(--family state --variant block-512) runs=8 rows=(17 20)
if [ "${SCALE:-1}" != 1 ]; then
  proof=(--family state --variant block-4 --profile fast) runs=1 rows=(12)
fi

{
  echo "try_gpu on $gpu, $(date -u +%FT%TZ)"
  echo "$(uname -srm); $(nproc) threads of$(sed -n 's/^model name[^:]*://p' /proc/cpuinfo | head -n 1); $(grep MemTotal /proc/meminfo | tr -s ' ')"
  ./rpp-node version
  cat /proc/driver/nvidia/version 2> /dev/null
} | say
step 20 cards ./rpp-node gpu list --json
step 10 driver nvidia-smi --format=csv \
  --query-gpu=name,uuid,pci.bus_id,driver_version,memory.total,memory.used,clocks.max.sm,pcie.link.gen.max,pcie.link.width.current,ecc.mode.current
step 180 answers ./rpp-node gpu check "$gpu"
if [[ " ${failed[*]} " = *' answers '* ]]; then
  skip others 'the GPU has not given the known answers'
else
  step 180 same env RPP_TEST_GPU="$gpu" SCALE=10 ./gpu.test -test.v -test.skip OnStandIn
  step 120 throughput ./rpp-node bench throughput --device "$gpu" "${proof[@]}" --runs $runs --in-flight 1,4
  # The object "gpu" has the waits, launches and copied bytes of all runs together.
  step 40 feed ./rpp-node bench families --device "$gpu" "${proof[@]}" --runs $runs --json

  # The service cannot see /home or /tmp, so it runs a copy of the program.
  if systemd-run --no-ask-password --quiet --wait --collect true 2> /dev/null && service=$(mktemp -d /var/lib/rpp-try-gpu.XXXXXX); then
    chmod 755 "$service" && install -m 755 rpp-node "$service"
    mapfile -t settings < <(sandbox)
    step 190 systemd systemd-run --quiet --wait --pipe --collect --property=DynamicUser=yes --property=RuntimeMaxSec=180 \
      "${settings[@]}" "$service/rpp-node" gpu check "$gpu"
  else
    skip systemd 'it needs root and a running systemd'
  fi

  for log_rows in "${rows[@]}"; do
    step 60 "rows-$log_rows" ./rpp-node bench --device "$gpu" --log-rows "$log_rows" --json
  done
  step 60 cpu ./rpp-node bench families "${proof[@]}" --runs $runs
  step 180 memcheck compute-sanitizer --error-exitcode 1 ./rpp-node gpu check "$gpu"
  step 180 racecheck compute-sanitizer --tool racecheck --error-exitcode 1 ./rpp-node gpu check "$gpu"
  step 60 profile nsys profile --stats=true -o "$work/profile" ./rpp-node bench families --device "$gpu" "${proof[@]}" --runs 2
fi
echo "try_gpu failed=${#failed[@]}${failed[*]:+: ${failed[*]};} skipped=${#skipped[@]}${skipped[*]:+: ${skipped[*]}}" | say
echo "The report is $report."
[ ${#failed[@]} = 0 ]
