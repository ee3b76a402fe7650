#!/usr/bin/env bash
# Measures the crate rpp-p3 against released Plonky3:
#   scripts/compare_rust.sh time [--build tuned|default|both] [--release 0.8|0.9] [--call warm|first] [--pairs 5] [CELLS]
#   scripts/compare_rust.sh memory [--build tuned|default] [CELLS]
#   scripts/compare_rust.sh cap [--build tuned|default]
#   scripts/compare_rust.sh build [--build tuned|default] [--release 0.8|0.9] [--program speed|interfaces] [--cpu native] [--crate COMMIT]
# 'time' compares the duration of whole calls in alternating runs. Default: both builds. 'memory'
# compares peak memory. 'cap' has the engine make a hiding proof in half of Plonky3's memory. These
# commands exit with 1 if a measurement exceeds its limit. 'build' only builds the program and
# prints its path; with --crate, the program uses the crate of that commit. 'make compare' also uses the tuned build.
#
# CELLS select the measurements: --shapes (wide, narrow, tiny, boundary, hiding, projects, example, recursion, goldilocks, or names such as keccak-f-14), --suites
# (poseidon2, poseidon2-w16, poseidon2-w8, keccak, keccak-bytes; with 0.9: keccak-bytes, sha256, blake3) and --pow-bits. Lists are separated by commas.
# RPP_NODE names the engine, bin/rpp-node by default. RAYON_NUM_THREADS sets the threads.
#
# A tuned build has -C target-cpu=native, thin LTO and one codegen unit. A default build is
# 'cargo build --release'. Both have Plonky3's feature 'parallel'. --cpu tunes for another machine, such as x86-64-v4.
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$0")/../.ci/isolate"

usage() { sed -n '3,6p' "$0" | cut -c5- >&2; exit 2; }
root=$(cd "$(dirname "$0")/.." && pwd)
target=$root/prover/rust/target

# check_out COMMIT prints a folder that has the crate of the commit, and the working tree's programs.
check_out() {
  local commit folder
  commit=$(git -C "$root" rev-parse --verify --end-of-options "$1^{commit}") || return
  folder=$target/crate-$commit
  mkdir -p "$folder"
  # Unlike the archive of a tree, that of a commit has fixed times, so Cargo does not compile the crate again.
  git -C "$root" archive "$commit" prover/rust | tar -xf - -C "$folder" --strip-components 2 || return
  rm -rf "$folder/conformance"
  cp -Rp "$root"/prover/rust/{conformance,Cargo.lock} "$folder"
  cargo update --quiet --workspace --manifest-path "$folder/Cargo.toml" && echo "$folder"
}

# Builds the program in the given way and prints its path.
build() (
  unset RUSTFLAGS CARGO_ENCODED_RUSTFLAGS
  source=$root/prover/rust
  if [ -n "$crate" ]; then source=$(check_out "$crate") || exit; fi
  folder=$source/target/$1
  if [ "$cpu" != native ]; then
    # With an explicit target, the build scripts are not compiled for the other CPU, so they can run here.
    CARGO_BUILD_TARGET=$(rustc --print host-tuple)
    export CARGO_BUILD_TARGET
    folder+=-$cpu
  fi
  if [ "$1" = tuned ]; then
    export RUSTFLAGS="-C target-cpu=$cpu" CARGO_PROFILE_RELEASE_LTO=thin CARGO_PROFILE_RELEASE_CODEGEN_UNITS=1
  fi
  cargo build --release --locked --manifest-path "$source/Cargo.toml" --target-dir "$folder" \
    -p rpp-p3-conformance --bin "$name" --no-default-features --features "$feature,parallel" >&2 &&
    echo "$folder/${CARGO_BUILD_TARGET:+$CARGO_BUILD_TARGET/}release/$name"
)

[ $# -gt 0 ] || usage
command=$1 builds=tuned release=0.8 name=speed cpu=native crate='' flags=()
shift
[ "$command" != time ] || builds=both
while [ $# -gt 0 ]; do
  [ $# -ge 2 ] || usage
  case $1 in
    --build) builds=$2 ;;
    --release) release=$2 ;;
    --program) name=$2 ;;
    --cpu) cpu=$2 ;;
    --crate) crate=$2 ;;
    *) flags+=("$1" "$2") ;;
  esac
  shift 2
done
case $release in
  0.8) feature=speed ;;
  0.9) feature=speed-09 ;;
  *) usage ;;
esac
case $command:$builds in
  time:both) builds='tuned default' ;;
  time:tuned | time:default | memory:tuned | memory:default | cap:tuned | cap:default) ;;
  build:tuned | build:default) build "$builds"; exit ;;
  *) usage ;;
esac

export RPP_NODE=${RPP_NODE:-$root/bin/rpp-node}
if ! command -v "$RPP_NODE" > /dev/null; then
  echo "compare_rust: $RPP_NODE is not a program. Run 'make build', or name rpp-node in RPP_NODE." >&2
  exit 2
fi

status=0
for kind in $builds; do
  program=$(build "$kind")
  if [ "$command" = time ]; then
    "$program" time --build "$kind" --tuned-times "$target/tuned-times-$release.txt" "${flags[@]}" || status=1
  else
    "$program" "$command" "${flags[@]}" || status=1
  fi
  echo
done
exit "$status"
