#!/usr/bin/env bash
# Requires that the crate rpp-p3 still compiles if Plonky3 0.9 changes a function that only 'check' or a set-up needs:
#   scripts/signatures_test.sh
# In a copy of p3-lookup, Lookups::from_air is removed, returns a Result, or takes a further argument.
# Then the functions of the set-up get other arguments or results.
# The script needs jq and perl. CARGO_TARGET_DIR may name a folder that keeps the compiled dependencies between runs.
set -euo pipefail

if [ $# != 0 ]; then
  sed -n '3p' "$0" | cut -c5- >&2
  exit 2
fi
crate=$(cd "$(dirname "$0")/../prover/rust" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
CARGO_TARGET_DIR=$(realpath -m -- "${CARGO_TARGET_DIR:-$crate/target}")
export CARGO_TARGET_DIR

fail() { echo "signatures_test: $*" >&2; exit 1; }

# A patch changes Cargo.lock, so the test uses a copy of the crate.
mkdir "$work/crate"
cp -R "$crate"/{Cargo.toml,Cargo.lock,README.md,examples,src,tests} "$work/crate"
cd "$work/crate"
perl -pi -e 's/^members = .*//' Cargo.toml
metadata=$(cargo metadata --all-features --format-version 1)
echo '[patch.crates-io]' >> Cargo.toml
for name in p3-lookup p3-batch-stark p3-uni-stark; do
  manifest=$(jq -r --arg name $name '.packages[] | select(.name == $name and (.version | startswith("0.9."))) | .manifest_path' <<< "$metadata")
  cp -R "${manifest%/*}" "$work/$name"
  echo "$name = { path = '$work/$name' }" >> Cargo.toml
done

# Plonky3's own callers keep the function under another name.
types=$work/p3-lookup/src/types.rs
perl -pi -e 's/pub fn from_air</pub fn renamed</' "$types"
grep -q 'pub fn renamed<' "$types" || fail 'p3-lookup no longer has from_air. Adapt this script.'
find "$work/p3-batch-stark/src" -name '*.rs' -exec perl -pi -e 's/(Lookups(::<[^(]*>)?)::from_air/$1::renamed/' {} +
cp "$types" "$work/without.rs"

# compile TITLE [SIGNATURE] checks the crate against a from_air with these arguments and this result.
compile() {
  echo "signatures_test: $1"
  cp "$work/without.rs" "$types"
  [ $# = 1 ] || echo "impl<F: Field> Lookups<F> { pub fn from_air<EF, A>$2 { unimplemented!() } }" >> "$types"
  cargo rustc --quiet --profile check --lib --no-default-features --features v09 -- -D warnings
}

compile 'the function is removed'
[[ $(cargo tree --no-default-features --features v09) = *"$work/p3-lookup"* ]] || fail 'cargo did not use the changed p3-lookup.'
compile 'the function returns a Result' '(_: &A) -> Result<Self, crate::LookupError>'
compile 'the function takes a further argument' '(_: &A, _: usize) -> Self'

find "$work"/p3-{batch,uni}-stark/src -name '*.rs' -exec perl -pi -e 's/\b(from_instances|from_airs_and_degrees|setup_preprocessed)/renamed_$1/g' {} +
cat >> "$work/p3-batch-stark/src/common.rs" << 'END'
impl<SC: SGC> ProverData<SC> {
    pub fn from_instances<A>(_: &[A]) -> Self { unimplemented!() }
    pub fn from_airs_and_degrees<A>(_: &SC, _: &[A], _: &[usize]) -> Result<Self, u8> { unimplemented!() }
    pub fn from_airs_and_degrees_with_lookup_budgets<A>(_: &SC, _: &[A], _: &[usize], _: &[usize]) -> Self { unimplemented!() }
}
END
echo 'pub fn setup_preprocessed<SC, A>(_: &SC, _: &A, _: u32) {}' >> "$work/p3-uni-stark/src/lib.rs"
compile 'the functions of the set-up have changed too' '(_: &A) -> Result<Self, crate::LookupError>'
