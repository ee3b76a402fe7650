#!/usr/bin/env bash
# Compares the proofs of the crate rpp-p3 with those of the oldest releases of Plonky3 that it allows:
#   scripts/oldest_test.sh
# Cargo.lock has the newest release for each module, so no other test compiles 0.9.0-rc.1.
# RPP_NODE names the engine, bin/rpp-node by default. The script needs jq and perl.
# CARGO_TARGET_DIR may name a folder that keeps the compiled dependencies between runs.
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$0")/../.ci/isolate"

if [ $# != 0 ]; then
  sed -n '3p' "$0" | cut -c5- >&2
  exit 2
fi
root=$(cd "$(dirname "$0")/.." && pwd)
crate=$root/prover/rust
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
RPP_NODE=$(realpath -- "${RPP_NODE:-$root/bin/rpp-node}")
CARGO_TARGET_DIR=$(realpath -m -- "${CARGO_TARGET_DIR:-$crate/target}")
export RPP_NODE CARGO_TARGET_DIR

fail() { echo "oldest_test: $*" >&2; exit 1; }

# The copy requires exactly the versions that the crate names, and leaves out the conformance programs.
cp -R "$crate"/{Cargo.toml,Cargo.lock,README.md,examples,src,tests} "$work"
cd "$work"
perl -pi -e 's/^(p3-.* version = ")/$1=/; s/^members = .*//' Cargo.toml
versions=$(cargo metadata --all-features --format-version 1 | jq -r '.packages[] | select(.name == "p3-uni-stark") | .version')
echo "oldest_test: Plonky3 ${versions//$'\n'/, }"
cargo test --all-features --test local -- proofs:: goldilocks:: | tee output
for module in v06 v07 v08 v09; do
  for group in proofs goldilocks; do
    grep -q "^test $module::$group::.* ok$" output || fail "no test of $module::$group has run."
  done
done
