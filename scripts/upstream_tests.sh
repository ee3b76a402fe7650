#!/usr/bin/env bash
# Runs the integration tests that are published with p3-uni-stark and p3-batch-stark 0.8.0, with
# the prove functions imported from rpp-p3 and nothing else changed:
#   scripts/upstream_tests.sh [--debug-assertions yes|no|both]
# Some of the tests exist only with debug assertions and some only without, so both builds run by
# default. The script reports which prover made each proof. It fails if a test fails, or if a proof falls
# back that prover/rust/conformance/expected-fallbacks.txt does not list.
# RPP_NODE names the engine, bin/rpp-node by default. The script needs jq and perl.
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$0")/../.ci/isolate"
export LC_ALL=C

version=0.8.0
usage() { sed -n '4p' "$0" | cut -c5- >&2; exit 2; }
case $* in
  '' | '--debug-assertions both') profiles='dev release' ;;
  '--debug-assertions yes') profiles=dev ;;
  '--debug-assertions no') profiles=release ;;
  *) usage ;;
esac

root=$(cd "$(dirname "$0")/.." && pwd)
crate=$root/prover/rust
project=$crate/target/upstream-tests
if ! RPP_NODE=$(command -v "${RPP_NODE:-$root/bin/rpp-node}"); then
  echo "upstream_tests: there is no engine. Run 'make build', or name rpp-node in RPP_NODE." >&2
  exit 2
fi
RPP_NODE=$(realpath -- "$RPP_NODE")
# Some of the hiding tests have buses without blinding, or trees without salts.
export RPP_NODE RPP_FALLBACK=unsupported RPP_ACCEPT_WEAKNESS=revealed-bus,short-salt
expected=$crate/conformance/expected-fallbacks.txt

# Each line holds the name and the folder of a downloaded crate of this version.
downloaded=$(cargo metadata --locked --format-version 1 --manifest-path "$crate/Cargo.toml" |
  jq -r --arg v "$version" '.packages[] | select(.version == $v) | "\(.name) \(.manifest_path | rtrimstr("/Cargo.toml"))"')

# Prints the Plonky3 crates that the given files use.
crates_of() { grep -ohE '\bp3_[a-z0-9_]+::' "$@" | tr -d : | tr _ - | sort -u; }

published() {
  local answer
  grep -q "^$1 " <<< "$downloaded" && return
  answer=$(cd / && cargo info "$1@$version" 2>&1) && return
  grep -q 'could not find' <<< "$answer" && return 1
  echo "upstream_tests: the registry gave no answer about $1: $answer" >&2
  exit 2
}

# Moves the prove functions from Plonky3's import lists to an import from rpp-p3.
change_import() {
  perl -0pi -e 's{^use (p3_(?:uni|batch)_stark)::\{([^{};]*)\};}{
    my ($whole, $from, @names) = ($&, $1, grep { length } split /[\s,]+/, $2);
    my $prover = qr/^prove(_with_preprocessed|_batch)?$/;
    my ($ours, $rest) = (join(", ", grep { /$prover/ } @names), join(", ", grep { !/$prover/ } @names));
    $ours ? "use ${from}::{$rest};\nuse rpp_p3::v08::{$ours};" : $whole
  }gme' "$1"
  if grep -v '^ *//' "$1" | grep -qE '\bprove(_with_preprocessed|_batch)?\(' && ! grep -q '^use rpp_p3::' "$1"; then
    echo "upstream_tests: the import of the prover was not found in $1." >&2
    exit 1
  fi
}

# The files become modules of one test program, so that each prover is compiled once.
write_tests() {
  local name folder file needed missing
  rm -rf "$project/tests"
  mkdir -p "$project/tests"
  printf '#![allow(warnings)]\nextern crate alloc;\n' > "$project/all.rs"
  for name in p3-uni-stark p3-batch-stark; do
    folder=$(sed -n "s/^$name //p" <<< "$downloaded")
    cp -R "$folder/tests/." "$project/tests"
    for file in "$folder"/tests/*.rs; do
      file=tests/${file##*/} missing=
      for needed in $(crates_of "$project/$file"); do published "$needed" || missing+=" $needed"; done
      if [ -n "$missing" ]; then
        echo "Skipped $name/$file, which needs unpublished crates:$missing"
        rm "$project/$file"
        continue
      fi
      change_import "$project/$file"
      printf '#[path = "%s"]\nmod %s;\n' "$file" "$(basename "$file" .rs)" >> "$project/all.rs"
    done
  done
}

write_manifest() {
  local name features
  cat << EOF
[package]
name = "upstream-tests"
version = "0.0.0"
edition = "2024"
autotests = false

[workspace]

[[test]]
name = "all"
path = "all.rs"

[profile.dev]
opt-level = 1
debug = false
incremental = false

[profile.release]
opt-level = 1

[dependencies]
rpp-p3 = { path = "../.." }
postcard = { version = "1", features = ["alloc"] }
rand = { version = "0.10", default-features = false, features = ["std_rng"] }
itertools = "0.15"
serde_json = "1"
tracing = "0.1"
EOF
  for name in $(crates_of -r --include='*.rs' "$project/tests"); do
    case $name in p3-challenger | p3-commit) features='"test-utils"' ;; *) features= ;; esac
    echo "$name = { version = \"=$version\", features = [$features] }"
  done
}

# Runs each test in a process of its own, and writes one line for each proof to $calls.
run_tests() {
  local program=$1 test engine passed=0 failed=0
  : > "$calls"
  for test in $(comm -23 <("$program" --list | sed -n 's/: test$//p' | sort) \
    <("$program" --list --ignored | sed -n 's/: test$//p' | sort)); do
    : > "$project/report"
    engine=on
    if grep -qxF "$test disabled" "$expected"; then engine=off; fi
    if RPP_ENGINE=$engine RPP_REPORT=$project/report "$program" --exact "$test" > "$project/log" 2>&1; then
      passed=$((passed + 1))
    else
      failed=$((failed + 1))
      cat "$project/log"
    fi
    sed "s/^/$test\t/" "$project/report" >> "$calls"
  done
  echo "$passed tests passed and $failed failed."
  [ "$failed" = 0 ] && [ "$passed" -gt 0 ]
}

# Prints the proofs of $calls by prover, and fails on a fallback that is not expected.
report() {
  awk -F '\t' '
    NR == FNR { if (split($0, word, " ") == 2 && word[1] !~ /^#/) expected[word[1], word[2]]; next }
    $2 == "engine" { engine++; next }
    {
      others++
      verdict = (($1, $2 == "fallback" ? $3 : $2) in expected) ? "expected" : "UNEXPECTED"
      if (verdict != "expected") unexpected++
      if (!seen[$0]++) printf "%s %s in %s (%s): %s\n", verdict, $2, $1, $3, $4
    }
    END {
      printf "The engine made %d proofs. %d calls fell back, %d of them unexpectedly.\n", engine, others, unexpected
      exit (unexpected > 0 || engine == 0)
    }' "$expected" "$calls"
}

write_tests
write_manifest > "$project/Cargo.toml"
cp "$crate/Cargo.lock" "$project/Cargo.lock"
cd "$project"
status=0
for profile in $profiles; do
  program=$(cargo test --no-run --profile "$profile" --message-format json-render-diagnostics |
    jq -r 'select(.executable != null) | .executable')
  echo "Profile $profile:"
  calls=$project/calls-$profile.tsv
  run_tests "$program" || status=1
  report || status=1
done
exit "$status"
