package testenv

import (
	"crypto/sha256"
	_ "embed"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"rpp-node/prover/platform/nonces"
)

// RecordVariable names a file to which test binaries append every nonce that they use. 'make nonces' sets it.
const RecordVariable = "RPP_TEST_RECORD_NONCES"

// leastRecordedBits keeps the searches that take a few milliseconds out of the table.
const leastRecordedBits = 14

// recordedNonces has one line for each puzzle: its key and its smallest nonce.
//
//go:embed testdata/nonces.txt
var recordedNonces string

// UseRecordedNonces saves this process the proof-of-work searches that earlier test runs have made,
// which are most of the work of a small proof. The challenger checks each nonce, and searches if the table has
// no valid nonce, so proofs keep their bytes. Gates and benchmarks always search. Call it from init.
func UseRecordedNonces() {
	benchmark := slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") })
	if !InGate() && !benchmark {
		nonces.Recorded = nonceTable{recordedNonces, os.Getenv(RecordVariable)}
	}
}

type nonceTable struct{ lines, recordFile string }

func nonceKey(puzzle []uint32, bits int) string {
	return fmt.Sprintf("%.8x ", sha256.Sum256(fmt.Append(nil, bits, puzzle)))
}

func (t nonceTable) Lookup(puzzle []uint32, bits int) (uint64, bool) {
	if bits < leastRecordedBits {
		return 0, false
	}
	_, rest, _ := strings.Cut(t.lines, nonceKey(puzzle, bits))
	number, _, _ := strings.Cut(rest, "\n")
	nonce, err := strconv.ParseUint(number, 10, 31)
	if err != nil {
		return 0, false
	}
	t.Add(puzzle, bits, nonce)
	return nonce, true
}

// Add ignores errors, because some tests take file access away from their processes, and a missing nonce costs only time.
func (t nonceTable) Add(puzzle []uint32, bits int, nonce uint64) {
	if t.recordFile == "" || bits < leastRecordedBits {
		return
	}
	if file, err := os.OpenFile(t.recordFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644); err == nil {
		fmt.Fprintf(file, "%s%d\n", nonceKey(puzzle, bits), nonce)
		file.Close()
	}
}
