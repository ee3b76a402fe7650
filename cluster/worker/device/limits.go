package device

import (
	"math"

	"rpp-node/prover/circuit"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/registered"
)

// These are the limits of the key cache, and of the fields in the protocol between a worker and its device's process.
const (
	// MaxKeyBytes bounds an encoded proving key.
	MaxKeyBytes = 1 << 30
	// MaxKeys bounds the number of keys that a device caches.
	MaxKeys = 32
	// DefaultKeyCacheBytes is the budget for the keys that are kept beside the one in use, unless Options say
	// otherwise. A few large keys are exempt (see budgetedKeys).
	DefaultKeyCacheBytes = 64 << 20
	// MaxNameBytes bounds error codes and the names of kernels, stages, families and variants.
	MaxNameBytes = 64
	// MaxReasonBytes bounds the reason of a failure.
	MaxReasonBytes = 1 << 10
	// maxViolationBytes is enough for the longest names of a table and a bus.
	maxViolationBytes = 4 * definition.MaxNameBytes
	// MaxStages bounds the stages of a proof.
	MaxStages = 32
	// MaxPieceBytes bounds a piece of a stream between participants.
	MaxPieceBytes = 256 << 10
	// maxInlineValuesBytes bounds the preprocessed values in a frame. A worker passes large values in a memory file.
	maxInlineValuesBytes = 256 << 20
	// maxRecoveredBytes bounds the data of a Recovered, in which a device gives a part of a witness back. It is large
	// to keep such answers few, because each must wait for CPU time beside the running proof.
	maxRecoveredBytes = 4 << 20
	// maxJournalBytes is enough for a journal (a record of a proof's steps) with split.MaxEntries entries.
	maxJournalBytes = 1 << 20
)

// MaxUnreadBytes returns how many bytes may be buffered in a stream between two participants of a split proof. The
// stream must be able to hold the proof's quotient, whose size is at most quotientBytes. The result is at least 1 GiB,
// because a job that was accepted before log version 6 does not record the size, but has no larger quotient.
func MaxUnreadBytes(quotientBytes int64) int64 {
	bytes := min(max(quotientBytes, 1<<30), engine.MaxWireBytes)
	return bytes + bytes/16 // The sixteenth is a margin.
}

// usageBytes is the largest size of an encoded Usage: four 64-bit numbers, the count of stages, and for each stage
// a name with its length byte and one 64-bit number.
const usageBytes = 4*8 + 1 + MaxStages*(1+MaxNameBytes+8)

// maxPayloadBytes bounds the payload of each kind of frame. Read checks it before it allocates the payload. The terms
// are the sizes of the fields in docs/formats/device.md; for example, a task's ID has 8 bytes and a KeyID has 40.
var maxPayloadBytes = map[Kind]int{
	KindLoad:            40 + 2*(1+MaxNameBytes) + MaxKeyBytes,
	KindPreload:         40 + 2*(1+MaxNameBytes) + MaxKeyBytes,
	KindPreloadEvicting: 1 + MaxKeys*40 + 40 + 2*(1+MaxNameBytes) + MaxKeyBytes,
	KindCircuit:         32 + 4 + registered.MaxBodyBytes + maxInlineValuesBytes,
	KindMapped:          32 + 4 + registered.MaxBodyBytes,
	KindTask:            8 + 4 + spec.MaxBytes + circuit.MaxWitnessBytes,
	KindGroupTask:       8 + 2 + 4 + spec.MaxBytes + circuit.MaxWitnessBytes,
	KindCutGroupTask:    8 + 7 + math.MaxUint8 + 4 + spec.MaxBytes + circuit.MaxWitnessBytes,
	KindAttached:        8 + 4 + spec.MaxBytes,
	KindPiece:           8 + 1 + MaxPieceBytes,
	KindJoin:            8 + 1 + math.MaxUint8,
	KindProgress:        8,
	KindAwaiting:        8 + 1,
	KindKept:            8 + 4 + spec.MaxBytes,
	KindClaim:           8,
	KindYield:           8,
	KindLeave:           8,
	KindRecover:         2 * 8,
	KindRecovered:       5*8 + 1 + maxRecoveredBytes,
	KindJournal:         maxJournalBytes,
	KindCalibrate:       1 + MaxNameBytes,
	KindDrop:            8,
	KindCancel:          0,
	KindCancelled:       0,
	KindReady:           4 + 1 + MaxNameBytes,
	KindHeld:            1 + MaxKeys*40,
	KindEvicted:         1 + MaxKeys*40,
	KindAdvance:         8 + 2*4,
	KindKeyProgress:     2 * 4,
	KindSteps:           8 + maxJournalBytes,
	KindStage:           8 + 1 + MaxNameBytes,
	KindProved:          8 + usageBytes + container.MaxRegisteredBytes,
	KindFailed:          8 + 1 + usageBytes + 1 + MaxNameBytes + 2 + MaxReasonBytes + maxViolationBytes,
	KindGPUWork:         8 + 4 + 8 + MaxReasonBytes,
	KindMeasured:        usageBytes,

	KindPrepare:        8 + 5 + math.MaxUint8 + spec.MaxBytes,
	KindArrived:        2 * 8,
	KindReadyToPrepare: 4 + 1 + MaxNameBytes,
	KindPlannedCircuit: 1 + 32 + 4 + registered.MaxBodyBytes + maxInlineValuesBytes,
	KindPlannedMapped:  1 + 32 + 4 + registered.MaxBodyBytes,
}
