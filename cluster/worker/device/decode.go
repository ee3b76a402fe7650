package device

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"rpp-node/cluster/internal/base/wire"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/registered"
)

// decodeMessage parses the payload of a frame between a worker and its device's process (docs/formats/device.md). It
// accepts exactly what Message.encode writes. Large fields of the message alias b. The fields are read in the order in
// which the calls of the reader appear, and the reader's first error is checked at the end.
//
// Several kinds can decode to one type of message. The kind then says which optional fields the frame has.
func decodeMessage(k Kind, b []byte) (Message, error) {
	r := reader{wire.NewReader(b)}
	var m Message
	switch k {
	case KindLoad, KindPreload, KindPreloadEvicting:
		m = r.load(k)
	case KindCircuit, KindMapped, KindPlannedCircuit, KindPlannedMapped:
		m = r.loadCircuit(k, len(b))
	case KindPiece:
		m = &Piece{ID: r.u64(), Link: r.u8(), Data: r.rest(MaxPieceBytes)}
	case KindJoin:
		m = &Join{ID: r.u64(), Rank: r.u8(), Shares: r.rest(math.MaxUint8)}
	case KindProgress:
		m = &Progress{StepCount: r.u64()}
	case KindAwaiting:
		progress := &Progress{StepCount: r.u64(), AwaitedRank: r.u8()}
		r.require(progress.AwaitedRank != 0)
		m = progress
	case KindClaim:
		m = &Claim{ID: r.u64()}
	case KindYield:
		m = &Yield{ID: r.u64()}
	case KindLeave:
		m = &Leave{ID: r.u64()}
	case KindRecover:
		m = &Recover{ID: r.u64(), Position: r.i64()}
	case KindRecovered:
		answer := &Recovered{Recover: Recover{ID: r.u64(), Position: r.i64()}}
		answer.Offset, answer.Run, answer.Stride, answer.Continues = r.i64(), r.i64(), r.i64(), r.flag()
		answer.Data = r.rest(maxRecoveredBytes)
		m = answer
	case KindJournal:
		m = &Journal{r.rest(maxJournalBytes)}
	case KindTask, KindGroupTask, KindCutGroupTask, KindAttached, KindKept:
		m = r.task(k)
	case KindGPUWork:
		m = &GPUWork{ID: r.u64(), Tasks: r.u32(), Busy: r.duration(), Failure: string(r.rest(MaxReasonBytes))}
	case KindCalibrate:
		m = &Calibrate{Family: r.name()}
	case KindDrop:
		m = &Drop{ID: r.u64()}
	case KindCancel:
		m = &Cancel{}
	case KindCancelled:
		m = &Cancelled{}
	case KindPrepare:
		m = &Prepare{ID: r.u64(), Rank: r.u8(), Cut: r.cut(), Spec: r.rest(spec.MaxBytes)}
	case KindArrived:
		m = &Arrived{ID: r.u64(), Bytes: r.i64()}
	case KindReady, KindReadyToPrepare:
		m = &Ready{Threads: r.u32(), Kernels: r.name(), CanPrepare: k == KindReadyToPrepare}
	case KindHeld:
		m = &Held{Keys: r.keyIDs()}
	case KindEvicted:
		m = &Evicted{Keys: r.keyIDs()}
	case KindAdvance:
		m = &Advance{ID: r.u64(), Done: r.u32(), Begun: r.u32()}
	case KindKeyProgress:
		m = &KeyProgress{Done: r.u32(), Begun: r.u32()}
	case KindSteps:
		m = &Steps{ID: r.u64(), Message: r.rest(maxJournalBytes)}
	case KindStage:
		m = &Stage{ID: r.u64(), Name: r.name()}
	case KindProved:
		p := &Proved{ID: r.u64(), Usage: r.usage()}
		p.File = r.rest(container.MaxRegisteredBytes)
		m = p
	case KindFailed:
		m = r.failed()
	case KindMeasured:
		m = &Measured{Usage: r.usage()}
	default:
		return nil, fmt.Errorf("%w: kind %d", ErrFrame, k)
	}
	r.End()
	if r.Err() != nil {
		return nil, fmt.Errorf("%w: kind %d: malformed or non-canonical encoding", ErrFrame, k)
	}
	return m, nil
}

// load reads a request to load or preload a key.
func (r *reader) load(k Kind) *Load {
	load := &Load{IsPreload: k != KindLoad}
	if k == KindPreloadEvicting {
		load.Evictable = r.keyIDs()
		r.require(len(load.Evictable) > 0)
	}
	load.KeyID, load.Family, load.Variant = r.keyID(), r.name(), r.name()
	load.Blob = r.rest(MaxKeyBytes)
	return load
}

// loadCircuit reads a request to load a registered circuit.
//
// The "mapped" kinds have the preprocessed values in a file instead of the frame. The "planned" kinds begin with
// the kind of proving key to build.
func (r *reader) loadCircuit(k Kind, payloadBytes int) *LoadCircuit {
	load := &LoadCircuit{ValuesInFile: k == KindMapped || k == KindPlannedMapped}
	if k == KindPlannedCircuit || k == KindPlannedMapped {
		load.KeyKind = engine.KeyKind(r.u8())
		r.require(load.KeyKind.Name() != "")
	}
	load.Fingerprint = [32]byte(r.take(32))
	load.Body = r.take(r.count(r.u32(), min(registered.MaxBodyBytes, payloadBytes)))
	if !load.ValuesInFile {
		load.Values = r.rest(maxInlineValuesBytes)
	}
	return load
}

// task reads a Task.
//
// A task is a whole proof, or one device's share of a proof that a group of devices splits (a group task):
//
//	kind              proof  witness
//	KindTask          whole  in the frame
//	KindAttached      whole  in a memory file
//	KindKept          whole  kept from the device's last task
//	KindGroupTask     split  in the frame
//	KindCutGroupTask  split  any of the three; also has a Cut, which says how the proof is divided into shards
func (r *reader) task(k Kind) *Task {
	t := &Task{ID: r.u64(), WitnessInFile: k == KindAttached, UsesKeptWitness: k == KindKept}
	isGroupTask := k == KindGroupTask || k == KindCutGroupTask
	if isGroupTask {
		t.Role, t.LinkCount = Role(r.u8()), r.u8()
	}
	if k == KindCutGroupTask {
		// The witness is in the frame (0), in a memory file (1), or kept from the device's last task (2).
		source := r.count(uint32(r.u8()), 2)
		t.WitnessInFile, t.UsesKeptWitness = source == 1, source == 2
		t.Cut = r.cut()
		r.require(t.kind() == k) // A task that fits KindGroupTask must use that kind.
	}
	if isGroupTask {
		r.require(hasValidGroupRole(t))
	}
	t.Spec = r.take(r.count(r.u32(), spec.MaxBytes))
	if !t.WitnessInFile && !t.UsesKeptWitness {
		t.Witness = r.rest(circuit.MaxWitnessBytes)
	}
	return t
}

func (r *reader) cut() Cut {
	c := Cut{LogShards: r.u8(), Accelerated: r.flag(), Relayed: r.flag()}
	c.Shares = append(c.Shares, r.take(int(r.u8()))...)
	return c
}

// hasValidGroupRole reports whether the role of a group task is valid, and fits its number of links. A helper has one
// link, to the coordinator, and a coordinator has any number. Either may also have a link to a relay. Resumes is a flag
// for both roles, and AcceptsHelpers is a flag for a coordinator.
func hasValidGroupRole(t *Task) bool {
	role := t.Role &^ Resumes
	peerLinks := int(t.LinkCount) - int(boolByte(t.Cut.Relayed)) // the links other than the relay
	validCoordinator := role&^AcceptsHelpers == Coordinates && peerLinks >= 0
	validHelper := role == Helps && peerLinks == 1
	return validCoordinator || validHelper
}

// failed reads the answer to a request that has failed.
func (r *reader) failed() *Failed {
	f := &Failed{ID: r.u64(), Outcome: Outcome(r.u8()), Usage: r.usage(), Code: r.name()}
	f.Reason = string(r.take(r.count(uint32(r.u16()), MaxReasonBytes)))
	if r.Left() > 0 {
		f.Violation = r.rest(maxViolationBytes)
	}
	// The number between Unavailable and Orphaned stands for a helper's success, which is not a failure.
	r.require(f.Outcome >= InvalidWitness && (f.Outcome <= Unavailable || f.Outcome == Orphaned))
	return f
}

// reader adds the field types of frames to a wire.Coder. After a field that is missing or out of
// range, it returns zeros.
type reader struct{ *wire.Coder }

func (r *reader) take(n int) []byte { return r.Take(n, "field") }

// require fails the frame unless ok is true, and returns ok.
func (r *reader) require(ok bool) bool {
	if !ok {
		r.Fail("field", "out of range")
	}
	return ok
}

func (r *reader) flag() bool  { return r.count(uint32(r.u8()), 1) == 1 }
func (r *reader) u8() byte    { return r.take(1)[0] }
func (r *reader) u16() uint16 { return binary.LittleEndian.Uint16(r.take(2)) }
func (r *reader) u32() uint32 { return binary.LittleEndian.Uint32(r.take(4)) }
func (r *reader) u64() uint64 { return binary.LittleEndian.Uint64(r.take(8)) }

// count returns v as an int. If v exceeds the limit, count fails the frame and returns 0.
func (r *reader) count(v uint32, limit int) int {
	if !r.require(uint64(v) <= uint64(limit)) {
		return 0
	}
	return int(v)
}

// rest reads the remainder of the payload, and fails the frame if that has more than limit bytes.
func (r *reader) rest(limit int) []byte {
	r.require(r.Left() <= limit)
	return r.take(r.Left())
}

func (r *reader) keyID() (k KeyID) {
	k.ChainID = r.u64()
	copy(k.Fingerprint[:], r.take(32))
	return k
}

func (r *reader) keyIDs() (keys []KeyID) {
	for range r.count(uint32(r.u8()), MaxKeys) {
		keys = append(keys, r.keyID())
	}
	return keys
}

func (r *reader) name() string { return string(r.take(r.count(uint32(r.u8()), MaxNameBytes))) }

func (r *reader) duration() time.Duration { return time.Duration(r.i64()) }

// i64 reads a u64, and fails the frame if the value does not fit an int64.
func (r *reader) i64() int64 {
	v := r.u64()
	if !r.require(v <= math.MaxInt64) {
		return 0
	}
	return int64(v)
}

func (r *reader) usage() Usage {
	u := Usage{Wall: r.duration(), CPU: r.duration(), PeakBytes: r.u64(), Cells: r.u64()}
	for range r.count(uint32(r.u8()), MaxStages) {
		u.Stages = append(u.Stages, StageUsage{Name: r.name(), Wall: r.duration()})
	}
	return u
}
