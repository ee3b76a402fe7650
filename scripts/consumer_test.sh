#!/usr/bin/env bash
# Uses the committed crate rpp-p3 as a user would, from new Cargo projects outside the checkout:
#   scripts/consumer_test.sh [RELEASE.tar.gz]
# One project depends on the crate by a git URL, and one on the unpacked output of 'cargo package'.
# Each changes one import of a Plonky3 program, which then proves Plonky3's Keccak, Poseidon2 and
# BLAKE3 AIRs with RPP_FALLBACK=off. The engine is found on PATH and comes from the given release
# archive. Without an archive, scripts/build_release.sh builds one.
# CARGO_TARGET_DIR may name a folder that keeps the compiled dependencies between runs.
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$0")/../.ci/isolate"

if [ $# -gt 1 ] || { [ $# = 1 ] && [ ! -f "$1" ]; }; then
  sed -n '3p' "$0" | cut -c5- >&2
  exit 2
fi
root=$(cd "$(dirname "$0")/.." && pwd)
commit=$(git -C "$root" rev-parse HEAD)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
CARGO_TARGET_DIR=$(realpath -m -- "${CARGO_TARGET_DIR:-$work/target}")
export CARGO_TARGET_DIR

fail() { echo "consumer_test: $*" >&2; exit 1; }

archive=${1:-}
if [ -z "$archive" ]; then
  "$root/scripts/build_release.sh" --go installed --target "linux/$(go env GOHOSTARCH)" --out "$work/dist"
  archive=$(echo "$work"/dist/*.tar.gz)
fi
mkdir "$work/release"
tar -xzf "$archive" -C "$work/release"
engine=$(find "$work/release" -type f -path '*/bin/rpp-node')
[ -n "$engine" ] || fail "$archive does not contain bin/rpp-node."

# The package is made from a copy of the commit, so that both projects get the same source.
mkdir "$work/source" "$work/package"
git -C "$root" archive "$commit" | tar -x -C "$work/source"
cargo package --no-verify -p rpp-p3 --manifest-path "$work/source/prover/rust/Cargo.toml" --target-dir "$work/packaging"
tar -xzf "$work"/packaging/package/rpp-p3-*.crate -C "$work/package" --strip-components 1
original=$work/source/prover/rust/conformance/consumer/main.rs

# Creates and runs the project NAME, whose dependency on rpp-p3 has the given SOURCE.
consume() {
  local name=$1 source=$2 project=$work/$1 crate
  cargo new --quiet --vcs none "$project"
  {
    for crate in blake3-air challenger commit dft field fri keccak-air koala-bear merkle-tree \
      poseidon2-air symmetric uni-stark; do
      echo "p3-$crate = \"0.8.0\""
    done
    echo 'rand = { version = "0.10", default-features = false }'
    echo "rpp-p3 = { $source }"
  } >> "$project/Cargo.toml"
  sed 's/^use p3_uni_stark::prove;$/use rpp_p3::v08::prove;/' "$original" > "$project/src/main.rs"
  [ "$(diff "$original" "$project/src/main.rs" | grep -c '^>')" = 1 ] || fail "exactly one line must change."

  : > "$project/report"
  (cd "$project" && env -u RPP_NODE PATH="${engine%/*}:$PATH" RPP_FALLBACK=off RPP_REPORT="$project/report" cargo run --release)
  [ "$(paste -sd ' ' "$project/report")" = 'engine engine engine' ] || fail "$name: the engine did not make all three proofs."
  echo "$name: the engine made all three proofs."
}

consume by-git "git = \"file://$root\", rev = \"$commit\""
consume by-package "path = \"$work/package\""
