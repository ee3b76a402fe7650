#!/usr/bin/env bash
# Tests the crate rpp-p3 with the oldest release of every dependency that it allows:
#   scripts/oldest_test.sh
# Cargo.lock has the newest releases, which all other tests use. The script also adds the committed crate to a
# project that has the oldest ones.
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

# requirements prints the name, the requirement and the oldest version of each dependency of the library.
requirements() {
  cargo metadata --manifest-path "$crate/Cargo.toml" --no-deps --format-version 1 | jq -r '
    .packages[] | select(.name == "rpp-p3") | .dependencies[] | select(.kind == null)
    | [.name, (.req | gsub(" "; "")), (.req | capture("(?<version>[0-9][^,]*)").version)] | @tsv' | sort -u
}

locked_packages() { grep -A1 '^name = ' Cargo.lock | paste - - - | cut -f1,2 | sort; }

required=$(requirements)
cargo new --quiet --vcs none "$work/project"
cd "$work/project"
echo 'p3-uni-stark = "0.8"' >> Cargo.toml
while read -r name requirement oldest; do
  case $name:$requirement in
    p3-*:=* | p3-*:*'<='*) ;;
    p3-*) fail "the requirement $requirement accepts releases of $name that no test has seen." ;;
    *) echo "$name = \"=$oldest\"" >> Cargo.toml ;;
  esac
done <<< "$required"
cargo generate-lockfile --quiet
before=$(locked_packages)
CARGO_NET_GIT_FETCH_WITH_CLI=true cargo add --quiet --git "file://$root" --rev "$(git -C "$root" rev-parse HEAD)" rpp-p3
cargo fetch --quiet
changed=$(comm -23 - <(locked_packages) <<< "$before")
[ -z "$changed" ] || fail "adding the crate has changed these packages: $changed"

# The copy requires exactly the oldest versions, and leaves out the conformance programs.
mkdir "$work/crate"
cp -R "$crate"/{Cargo.toml,README.md,examples,src,tests} "$work/crate"
cd "$work/crate"
perl -pi -e 's/^members = .*//; s/(version = |^[\w-]+ = )"(?:>=)?(\d[^",]*)[^"]*"/$1"=$2"/ if /^\[dependencies/ .. /^\[dev-/' Cargo.toml
cargo test --all-features --test local -- proofs:: goldilocks:: hiding:: saved_key:: lifetime:: | tee output
for module in v06 v07 v08 v09; do
  for group in proofs goldilocks; do
    grep -q "^test $module::$group::.* ok$" output || fail "no test of $module::$group has run."
  done
done
for group in hiding saved_key lifetime; do
  grep -q "^test $group::.* ok$" output || fail "no test of $group has run."
done
