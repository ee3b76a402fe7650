#!/usr/bin/env bash
# Runs all checks that need a real GPU, in at most ten minutes:
#   scripts/try_gpu.sh pack DIR     builds the folder DIR, for a machine without Go
#   DIR/try_gpu.sh [cuda:0]         runs on that machine, and writes DIR/results
# The most important checks come first, so an interrupted run is still useful. The last line lists
# the skipped checks.
set -uo pipefail

if [ "${1:-}" = pack ]; then
  set -e
  mkdir -p "${2:?usage: scripts/try_gpu.sh pack DIR}/internal/cuda"
  dir=$(realpath "$2")
  cd "$(dirname "$0")/.."
  export CGO_ENABLED=0
  go build -o "$dir/rpp-node" ./cmd/rpp-node
  go test -c -o "$dir/gpu.test" ./prover/gpu
  cp -r prover/gpu/internal/cuda/ptx "$dir/internal/cuda"
  cp scripts/try_gpu.sh "$dir"
  exit
fi

cd "$(dirname "$0")" && mkdir -p results || exit
gpu=${1:-cuda:0} failed=0 skipped=()
step() { # arguments: time limit in seconds, name, command
  local log=results/$2.log
  if ! command -v "$3" > /dev/null; then
    echo "== $2: skipped, because $3 is not installed"
    skipped+=("$2")
  elif timeout "$1" "${@:3}" > "$log" 2>&1 && ! grep -qE 'continued on the CPU|a GPU has failed' "$log"; then
    echo "== $2: ok"
    grep -E '^gpu |"(prove_ms|fallbacks)"' "$log" || tail -n 8 "$log"
  else
    echo "== $2: FAILED"
    tail -n 20 "$log"
    failed=1
  fi
}
step 10 card nvidia-smi --query-gpu=name,driver_version,clocks.max.sm,pcie.link.gen.current,ecc.mode.current --format=csv
step 60 answers ./rpp-node gpu check "$gpu"
step 120 same env RPP_TEST_GPU="$gpu" SCALE=10 ./gpu.test -test.v -test.skip OnStandIn
step 30 rows-17 ./rpp-node bench --device "$gpu" --log-rows 17 --json
step 90 rows-20 ./rpp-node bench --device "$gpu" --log-rows 20 --json
step 60 families ./rpp-node bench families --device "$gpu"
step 60 processor ./rpp-node bench families
step 90 memcheck compute-sanitizer --error-exitcode 1 ./rpp-node gpu check "$gpu"
step 80 profile nsys profile --stats=true -f true -o results/profile ./rpp-node bench --device "$gpu" --log-rows 17
echo "try_gpu failed=$failed skipped=${#skipped[@]}${skipped[*]:+: ${skipped[*]}}"
exit $failed
