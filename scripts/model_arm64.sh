#!/usr/bin/env bash
# Models the cycles of one Poseidon2 permutation over Goldilocks on arm64, without such a processor. qemu-user
# records the instructions that one call of a kernel executes, and llvm-mca schedules them.
#
# Usage: scripts/model_arm64.sh [CPU...]
# It needs qemu-aarch64, and llvm-mca and llvm-objdump of LLVM 19 or later. LLVM may name the folder of these two.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. .ci/env
PATH=${LLVM:+$LLVM:}$PATH
[ $# -gt 0 ] || set -- neoverse-v1 neoverse-v2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# An empty -ldflags keeps the symbol table.
GOARCH=arm64 go test -c -vet=off -ldflags= -o "$work/test" ./prover/goldilocks/poseidon2

# record KERNEL BENCHMARK writes the instructions of the kernel's first call to $work/call.s.
record() {
  local symbol=rpp-node/prover/goldilocks/poseidon2.$1.abi0 range
  llvm-objdump --disassemble-symbols="$symbol" --no-show-raw-insn "$work/test" | grep -E '^ +[0-9a-f]+:' > "$work/listing"
  range=$(awk -F '[ :]+' 'NR == 1 {first = $2} END {print "0x" first "..0x" $2}' "$work/listing")
  QEMU_SINGLESTEP=1 QEMU_ONE_INSN_PER_TB=1 qemu-aarch64 -d exec,nochain -dfilter "$range" -D "$work/trace" \
    "$work/test" -test.run '^$' -test.bench "Permutations/$2\$" -test.benchtime 1x > /dev/null
  awk '
    NR == FNR {address = $1; $1 = ""; sub(/0x[0-9a-f]+ <.*/, "."); code[address] = $0; next}
    /^Trace/ {split($0, part, "/"); sub(/^0+/, "", part[2]); line = code[part[2] ":"]; if (line ~ /ret/) exit; print line}
  ' "$work/listing" "$work/trace" > "$work/call.s"
}

# cycles CPU STATES prints the recorded call's cycles for each state.
cycles() {
  llvm-mca -mtriple=aarch64 -mcpu="$1" -iterations=1 -all-views=false -summary-view "$work/call.s" |
    awk -v states="$2" '/^Total Cycles/ {print int($3 / states)}'
}

for width in 8 12; do
  for cpu in "$@"; do
    record "permuteOne${width}NEON" "one/width$width"
    one=$(cycles "$cpu" 1)
    record "permuteTwo${width}NEON" "two/width$width"
    two=$(cycles "$cpu" 2)
    echo "width=$width cpu=$cpu one_state=$one two_states=$two ratio=$(awk "BEGIN {printf \"%.2f\", $two / $one}")"
  done
done
