#!/usr/bin/env bash
# Runs every check of .ci/checks.txt at full size, keeps the logs, and reports the results:
#   scripts/nightly.sh run [CHECK | TARGET | NAME=COMMAND ...]
#   scripts/nightly.sh collect FOLDER...
#   scripts/nightly.sh resume | list | report
# '.ci/run --nightly' takes the same arguments, and first installs the programs that the steps need.
# A run of chosen steps is kept in the folder partial, and does not count as a night.
# 'resume' continues the latest run after an interruption, with the same sources. A failed step is not repeated.
# 'collect' makes a night of partial runs from several machines. It fails unless they have every step that
# 'list' prints, at this commit. Only the checks that need a large runner may be absent.
# Each night has a folder in NIGHTLY (default: nightly/), which is named by its date and holds one
# log for each step. The last 30 folders are kept. A step also fails if the machine prevented one of
# its checks. 'report' shows the last three nights. It exits with 0 only if all three ran and
# passed, which is required for a release. Without the hosted workflow, use a line like this for cron:
#   0 2 * * * cd /path/to/checkout && git pull -q && scripts/nightly.sh run
set -euo pipefail

keep=30
cd "$(dirname "$0")/.."
. .ci/skips
nights=${NIGHTLY:-nightly}
today=$(date -u -d "${NIGHT:-today}" +%F) # NIGHT sets the date, to repeat a missed run
mapfile -t steps < <(.ci/checks all)
optional=$(.ci/checks large)

fail() {
  echo "nightly: $*" >&2
  exit 2
}

# sources identifies the commit, the changes to its files, and new source files.
sources() {
  {
    git rev-parse HEAD
    git diff HEAD
    git ls-files --others --exclude-standard '*.go' '*.s' '*.rs' | git hash-object --stdin-paths
  } | git hash-object --stdin
}

run() {
  local night=$nights/partial step targets plan=()
  if [ $# = 0 ]; then
    night=$nights/$today
    set -- "${steps[@]}"
  fi
  for step; do
    if [[ $step != *=* ]]; then
      targets=$(.ci/checks targets "$step" | paste -sd ' ')
      step="$step=SCALE=1 ALL=1 FUZZTIME=30s RAPID_SEED=0 make --keep-going $targets"
    fi
    plan+=("$step")
  done
  rm -rf "$night"
  mkdir -p "$night"
  git rev-parse HEAD > "$night/commit"
  sources > "$night/sources"
  : > "$night/steps"
  printf '%s\0' "${plan[@]}" > "$night/plan"
  follow_plan "$night"
}

resume() {
  local plan night=
  for plan in "$nights"/*/plan; do
    [ ! -e "$plan" ] || [ -e "${plan%/plan}/complete" ] || [ "$plan" -ot "$night/plan" ] || night=${plan%/plan}
  done
  [ -n "$night" ] || fail "no run was interrupted; start a run with 'scripts/nightly.sh run'"
  [ "$(sources)" = "$(cat "$night/sources")" ] ||
    fail "the sources have changed since the run in $night began at commit $(cut -c1-8 "$night/commit"); restore them, or start a new run"
  cat "$night/steps"
  follow_plan "$night"
}

# follow_plan NIGHT runs the steps that have no result yet. It fails if any step of the night has failed.
follow_plan() {
  local night=$1 step name start verdict
  collect_skips
  trap 'exit 130' INT TERM HUP # An interrupted step gets no result.
  while IFS= read -r -d '' step; do
    name=${step%%=*} start=$SECONDS verdict=ok
    ! grep -q "^$name " "$night/steps" || continue
    echo "running $name; its log is $night/$name.log" >&2
    : > "$RPP_SKIPS"
    bash -c "${step#*=}" > "$night/$name.log" 2>&1 < /dev/null || verdict=FAILED
    if ! nothing_missing; then
      verdict=FAILED
      skip_summary >> "$night/$name.log"
    fi
    echo "$name $verdict $((SECONDS - start))s" | tee -a "$night/steps"
  done < "$night/plan"
  finish "$night"
  ! grep -q FAILED "$night/steps"
}

# finish NIGHT marks a night's folder as complete, and removes the oldest nights.
finish() {
  touch "$1/complete"
  find "$nights" -mindepth 1 -maxdepth 1 -type d -name '20??-??-??' | sort -r | tail -n +$((keep + 1)) | xargs -r rm -r
}

collect() {
  local night=$nights/$today name part result
  rm -rf "$night"
  mkdir -p "$night"
  git rev-parse HEAD > "$night/commit"
  for name in "${steps[@]}"; do
    result=
    for part; do
      [ -e "$part/$name.log" ] || continue
      cp "$part/$name.log" "$night"
      result="$name FAILED interrupted"
      [ ! -e "$part/complete" ] || result=$(grep "^$name " "$part/steps")
      cmp -s "$part/commit" "$night/commit" || result="$name FAILED at another commit"
      [[ $result != *FAILED* ]] || break
    done
    if [ -z "$result" ]; then
      echo 'This step has not run.' > "$night/$name.log"
      result="$name FAILED absent"
      ! grep -qx "$name" <<< "$optional" || result="$name not run"
    fi
    echo "$result" | tee -a "$night/steps"
  done
  finish "$night"
  ! grep -q FAILED "$night/steps"
}

report() {
  local last=$today green=0 night day
  [ -e "$nights/$last" ] || last=$(date -u -d "$today -1 day" +%F) # today's run has not started yet
  for back in 2 1 0; do
    day=$(date -u -d "$last -$back day" +%F) night=$nights/$day
    if [ ! -e "$night" ]; then
      echo "$day  no run"
    elif [ ! -e "$night/complete" ]; then
      echo "$day  $(cut -c1-8 "$night/commit")  is still running, or was interrupted"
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
  resume) resume ;;
  collect) shift; collect "$@" ;;
  list) printf '%s\n' "${steps[@]}" ;;
  report) report ;;
  *) sed -n '3,5p' scripts/nightly.sh | cut -c5- >&2; exit 2 ;;
esac
