#!/usr/bin/env bash
# Runs every night what takes too long for each change, keeps what it said, and reports:
#   scripts/nightly.sh run [NAME=COMMAND ...]
#   scripts/nightly.sh report
# A night is a folder of NIGHTLY (nightly/ if that is not set), named by its date, with a log of
# each step; the last 30 stay. 'report' shows the last three nights and exits with 0 only if all
# three ran and passed, which is what a release wants. For cron, at two in the morning:
#   0 2 * * * cd /path/to/checkout && git pull -q && scripts/nightly.sh run
set -euo pipefail

steps=(
  'test=scripts/test.sh --backend plonky3 --unit --integration'
  'rust=make test-rust-full'
  'race=make race'
  'kernels=ALL=1 make kernels'
  'arm64=ALL=1 make arm64'
  'fuzz=make fuzz FUZZTIME=30s'
  'gates=make gates'
  'kubernetes=make gate-kubernetes'
  'release=make release-check'
)
keep=30
cd "$(dirname "$0")/.."
nights=${NIGHTLY:-nightly}
today=$(date -u -d "${NIGHT:-today}" +%F) # NIGHT is the date of a run that is made up for

run() {
  [ $# -gt 0 ] || set -- "${steps[@]}"
  local night=$nights/$today failed=0 step name start verdict
  rm -rf "$night"
  mkdir -p "$night"
  git rev-parse HEAD > "$night/commit"
  for step; do
    name=${step%%=*} start=$SECONDS verdict=ok
    bash -c "${step#*=}" > "$night/$name.log" 2>&1 < /dev/null || verdict=FAILED failed=1
    echo "$name $verdict $((SECONDS - start))s" | tee -a "$night/steps"
  done
  touch "$night/complete"
  find "$nights" -mindepth 1 -maxdepth 1 -type d -name '20??-??-??' | sort -r | tail -n +$((keep + 1)) | xargs -r rm -r
  return "$failed"
}

report() {
  local last=$today green=0 night day
  [ -e "$nights/$last" ] || last=$(date -u -d "$today -1 day" +%F) # tonight's is yet to come
  for back in 2 1 0; do
    day=$(date -u -d "$last -$back day" +%F) night=$nights/$day
    if [ ! -e "$night" ]; then
      echo "$day  no run"
    elif [ ! -e "$night/complete" ]; then
      echo "$day  $(cut -c1-8 "$night/commit")  runs, or was ended"
    elif grep -q FAILED "$night/steps"; then
      echo "$day  $(cut -c1-8 "$night/commit")  FAILED: $(awk -v dir="$night" '$2 == "FAILED" {printf "%s (%s/%s.log) ", $1, dir, $1}' "$night/steps")"
    else
      echo "$day  $(cut -c1-8 "$night/commit")  ok: $(paste -sd, "$night/steps" | sed 's/ ok / /g; s/,/, /g')"
      green=$((green + 1))
    fi
  done
  echo "nightly green=$green of 3"
  [ "$green" = 3 ]
}

case ${1:-} in
  run) shift; run "$@" ;;
  report) report ;;
  *) sed -n '3,4p' "$0" | cut -c5- >&2; exit 2 ;;
esac
