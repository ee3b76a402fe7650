#!/usr/bin/env bash
# Runs the tests:
#   scripts/test.sh [--backend plonky3] [--unit] [--integration] [--logs logs]
# Unit tests are those of the prover, the scheduler and the store; integration tests start nodes
# and clusters. Without either flag both run. All that they say is in LOGS/test.log as well. The
# exit code is 0 only if every test has passed.
set -euo pipefail

unit=(./prover/... ./scheduler/... ./store/...) integration=(./cmd/... ./cluster/...)
packages=() logs=logs
usage() { echo "test: $1" >&2; sed -n '3p' "$0" | cut -c5- >&2; exit 2; }
while [ $# -gt 0 ]; do
  case $1 in
    --backend=* | --logs=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
  esac
  case $1 in
    --unit) packages+=("${unit[@]}") ;;
    --integration) packages+=("${integration[@]}") ;;
    --backend | --logs)
      [ -n "${2:-}" ] || usage "$1 needs a value"
      if [ "$1" = --logs ]; then logs=$2; elif [ "$2" != plonky3 ]; then usage "--backend $2: there is plonky3"; fi
      shift ;;
    *) usage "$1 is no option" ;;
  esac
  shift
done
[ ${#packages[@]} -gt 0 ] || packages=("${unit[@]}" "${integration[@]}")
mkdir -p "$logs"
log=$(realpath -- "$logs")/test.log

cd "$(dirname "$0")/.."
code=0
# Vetting is left to 'make check' and 'make lint'. Tests have small heaps, which the collector would
# sweep all the time.
GOGC=${GOGC:-400} go test -vet=off -timeout 20m "${packages[@]}" 2>&1 | tee "$log" || code=$?
passed=$(grep -c '^ok ' "$log" || true)
failed=$(grep -c $'^FAIL\t' "$log" || true)
[ "$code" != 0 ] || [ "$passed" != 0 ] || { echo 'test: no test has run' >&2; code=1; }
echo "test packages=$passed failed=$failed log=$log"
exit "$code"
