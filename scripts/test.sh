#!/usr/bin/env bash
# Runs the Go tests:
#   scripts/test.sh [--backend plonky3] [--unit] [--integration] [--short | --long] [--logs logs]
# The unit tests cover the prover, the scheduler and the store. The integration tests start nodes
# and clusters. Default: both. --short skips the long tests, and --long runs only the tests that --short
# skips or reduces. The output is also saved in LOGS/test.log, or LOGS/test-long.log, which ends with all
# skipped tests. The exit code is 0 only if no test has failed.
set -euo pipefail

unit=(./prover/... ./scheduler/... ./store/...)
integration=(./cluster/... ./cmd/...)
# Without --short, these packages run clusters in real time. Other tests would starve their devices and cause elections.
real_time='^rpp-node/(cluster/(client|node/local|test/process)|cmd/(rpp-node|rpp-node/internal/pipe|simnet))$'
# These packages only compute, so they may use the cores that those clusters leave idle.
computing='^rpp-node/(prover/|scheduler|cluster/test/sim$)'
packages=() logs=logs tier=full name=test
usage() { echo "test: $1" >&2; sed -n '3p' "$0" | cut -c5- >&2; exit 2; }
while [ $# -gt 0 ]; do
  case $1 in
    --backend=* | --logs=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
  esac
  case $1 in
    --unit) packages+=("${unit[@]}") ;;
    --integration) packages=("${integration[@]}" ${packages[@]+"${packages[@]}"}) ;;
    --short) tier=short name=test ;;
    --long) tier=long name=test-long ;;
    --backend | --logs)
      [ -n "${2:-}" ] || usage "$1 needs a value"
      if [ "$1" = --logs ]; then logs=$2; elif [ "$2" != plonky3 ]; then usage "--backend $2: the only backend is plonky3"; fi
      shift ;;
    *) usage "$1 is not an option" ;;
  esac
  shift
done
[ ${#packages[@]} -gt 0 ] || packages=("${integration[@]}" "${unit[@]}")
mkdir -p "$logs"
log=$(CDPATH='' cd -- "$logs" && pwd)/$name.log

cd "$(dirname "$0")/.."
. .ci/env
. .ci/skips
. .ci/isolate
collect_skips
export RAPID_SEED=${RAPID_SEED:-1} # the seed of the property tests; 0 draws a random seed
code=0
# Packages without tests are left out, because go test would compile them and their dependencies.
tested=$(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "${packages[@]}")
selection=.
if [ $tier = long ]; then
  long=$(go list -f '{{.Dir}}' "${packages[@]}" | go run ./cmd/tools/longtests)
  tested=$(cut -d ' ' -f 2- <<< "$long" | uniq | tr '\n' '\0' | xargs -0 go list)
  selection="^($(cut -d ' ' -f 1 <<< "$long" | LC_ALL=C sort -u | paste -sd '|' -))\$"
  ran 'make test-full'
fi
# Tests of clusters mostly wait, so more tests run than there are cores.
cores=$(nproc 2> /dev/null || getconf _NPROCESSORS_ONLN)

# run_tests NICENESS PACKAGES FLAG... leaves vet to 'make check' and 'make lint'. Tests have small heaps, so the garbage
# collector would run all the time with the default GOGC.
run_tests() {
  local list
  [ -n "$2" ] || return 0
  read -ra list <<< "$(tr '\n' ' ' <<< "$2")"
  GOGC=${GOGC:-400} nice -n "$1" go test -json -vet=off -parallel $((cores + 2)) -timeout 4h -run "$selection" "${@:3}" "${list[@]}"
}

run_tier() {
  local clusters failed=0
  if [ $tier = short ]; then
    run_tests 0 "$tested" -short -p $((cores + 1))
    return
  fi
  if ! clusters=$(grep -E "$real_time" <<< "$tested"); then
    run_tests 0 "$tested" -p $((cores + 1))
    return
  fi
  run_tests 0 "$(grep -Ev "$real_time|$computing" <<< "$tested")" -p $((cores + 1)) || failed=1
  # The pipe carries no data. It keeps both runs in the foreground, so that an interrupt ends both. Some tests of clusters
  # build the program, whose sources the test cache does not see, so these packages always run.
  { run_tests 19 "$(grep -E "$computing" <<< "$tested")" >&9 | run_tests 0 "$clusters" -p 1 -count=1; } 9>&1 || failed=1
  return $failed
}

run_tier 2>&1 | go run ./cmd/tools/testreport | tee "$log" || code=$?
passed=$(grep -c '^ok ' "$log" || true)
failed=$(grep -c $'^FAIL\t' "$log" || true)
[ "$code" != 0 ] || [ "$passed" != 0 ] || { echo 'test: no test has run' >&2; code=1; }
skip_summary >> "$log"
skips_of missing | sed 's/^/skipped: /'
[ $tier != short ] || echo "'make test-long' runs the remaining tests."
echo "test packages=$passed failed=$failed log=$logs/$name.log skipped=$(skips_of missing | grep -c '') seconds=$SECONDS"
exit "$code"
