package device

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/engine"
)

// Each device proves in a process of its own. This file defines the messages that the worker exchanges with that process
// over a pair of pipes (docs/formats/device.md). The worker sends requests, and the device answers them in order. Other
// messages report on the running request, and are not answers. A simple session is:
//
//	worker                device
//	                 <-   Ready
//	Load             ->                        a request: load this proving key
//	                 <-   Held                 its answer
//	Task             ->                        a request: make this proof
//	                 <-   Stage, Advance ...   reports
//	                 <-   Proved or Failed     its answer
//
// A task is either a whole proof, or a group task: one participant's work on a proof that is split into shards among a
// group of devices. The participant of rank 0 is the coordinator, and the others are helpers. Participants exchange
// bytes over links, which their workers relay as Piece messages.
//
// Cancel and Cancelled are in cancel.go. The messages with which a device takes over the memory of a witness, and gives
// pieces of it back (Claim, Yield, Recover and Recovered), are in handover.go. Prepare and Arrived are in prepare.go.

// Kind identifies the layout of a frame, which is one encoded message. Load, LoadCircuit, Task and Progress have several
// layouts each, and their kind methods choose one by the fields that are set. For example, the Task of a whole proof is
// sent as KindTask if it contains its witness, and as KindAttached if the witness is in a memory file.
type Kind uint8

// Kinds below 128 go to the device, and kinds above 128 come from it. A number is never reused.
const (
	KindLoad            Kind = 1
	KindTask            Kind = 2
	KindCalibrate       Kind = 3
	KindDrop            Kind = 4
	KindPreload         Kind = 5  // a Load with IsPreload
	KindGroupTask       Kind = 6  // a Task whose Role is not Whole
	KindPiece           Kind = 7  // both ways
	KindCircuit         Kind = 8  // a LoadCircuit with its values in the frame
	KindAttached        Kind = 9  // a whole proof's Task with WitnessInFile
	KindCutGroupTask    Kind = 10 // a group task with a Cut, or with a witness outside the frame
	KindPreloadEvicting Kind = 11 // a Load with Evictable
	KindJoin            Kind = 12
	KindKept            Kind = 13 // a whole proof's Task with UsesKeptWitness
	KindYield           Kind = 14
	KindRecover         Kind = 15
	KindLeave           Kind = 16
	KindMapped          Kind = 17 // a LoadCircuit with ValuesInFile
	KindCancel          Kind = 18
	// These two are KindCircuit and KindMapped with a LoadCircuit.KeyKind.
	KindPlannedCircuit Kind = 19
	KindPlannedMapped  Kind = 20
	KindPrepare        Kind = 21
	KindArrived        Kind = 22

	KindReady          Kind = 129
	KindHeld           Kind = 130
	KindStage          Kind = 131
	KindProved         Kind = 132
	KindFailed         Kind = 133
	KindMeasured       Kind = 134
	KindJournal        Kind = 135
	KindGPUWork        Kind = 136
	KindEvicted        Kind = 137
	KindProgress       Kind = 138
	KindClaim          Kind = 139
	KindRecovered      Kind = 140
	KindAdvance        Kind = 141
	KindAwaiting       Kind = 142 // a Progress with AwaitedRank
	KindSteps          Kind = 143
	KindKeyProgress    Kind = 144
	KindCancelled      Kind = 145
	KindReadyToPrepare Kind = 146 // a Ready with CanPrepare
)

// Message is the content of one frame.
type Message interface {
	kind() Kind
	// encode returns the payload in two parts. The tail may be large, and is not copied.
	encode() (head, tail []byte)
}

// Load sends an encoded proving key to the device, which answers with Held or Failed. For a node of an aggregate (a
// recursive proof), Variant names a program that the device compiles, and Blob is empty.
type Load struct {
	KeyID
	Family, Variant string
	Blob            []byte
	// IsPreload marks a key that no task is waiting for. The device keeps such a key only if it need not evict any key
	// except those in Evictable. Evictable is empty unless IsPreload is set. These two fields select the frame's kind.
	IsPreload bool
	Evictable []KeyID
}

// LoadCircuit sends a registered (user-defined) circuit: the body of its definition, and its preprocessed values. The
// device computes the key, and answers with Held or Failed. It holds the key under chain ID 0, in place of any earlier
// key with the same fingerprint.
type LoadCircuit struct {
	Fingerprint  [32]byte
	Body, Values []byte
	// ValuesInFile says that a file, which SendFile has passed before, replaces Values. It is a pipe if the device reads
	// the values straight into the key (engine.KeyTraits.Streamed), and otherwise a memory file.
	ValuesInFile bool
	// KeyKind says how the key stores its data (ordinary, compact and so on), or is 0 for the circuit's default.
	KeyKind engine.KeyKind
}

// Task asks for a proof. The device reports its stages with Stage messages, and answers with Proved or Failed. A task
// that is sent while another task is being proved waits in a queue.
type Task struct {
	ID      uint64 // chosen by the worker, repeated in the answers
	Spec    []byte // encoded
	Witness []byte
	// Role, LinkCount and Cut are set only for a group task. LinkCount is the number of links with which the task
	// begins.
	Role      Role
	LinkCount uint8
	Cut       Cut
	// WitnessInFile means that the witness is in the memory file that SendFile has passed, instead of in Witness. The
	// worker never sends a Drop for such a task.
	WitnessInFile bool
	// UsesKeptWitness means that the task uses the witness that the device has taken over in its last task (see Claim).
	// It excludes WitnessInFile. The worker never sends a Drop for such a task either.
	UsesKeptWitness bool
}

// Cut says how a coordinator divides its proof into shards. For example, LogShards 3 and Shares {4, 2, 2} give four of
// eight shards to the coordinator, and two to each helper. The Cut is not transmitted if LogShards is 0 and the witness
// is in the frame.
type Cut struct {
	LogShards   uint8 // log2 of the number of shards; 0 lets the coordinator choose
	Accelerated bool  // a GPU takes part; ignored if LogShards is 0
	Relayed     bool  // the task's last link is a relay, which carries the quotient to all helpers
	// Shares has the number of shards of each participant, the coordinator's first. It is empty for equal numbers.
	Shares []uint8
}

// Role is the function of a device in a proof. A helper's answer has no proof file.
type Role uint8

// A role is Whole for a proof that is not split, and otherwise Coordinates or Helps with optional flags. For example,
// Coordinates|Resumes is a former helper that takes over from a lost coordinator.
const (
	Whole       Role = 0
	Coordinates Role = 1
	Helps       Role = 2
	// Resumes is a flag for both roles. The device continues from the state that it has kept of this proof, if any.
	Resumes Role = 4
	// AcceptsHelpers is a flag for a coordinator. Helpers may join its proof while the proof runs.
	AcceptsHelpers Role = 8
)

// Piece carries bytes of a link between two participants. ID is the task's ID. A piece without data closes the link.
type Piece struct {
	ID   uint64
	Link uint8
	Data []byte
}

// Join adds a helper to the running task of a coordinator with AcceptsHelpers. Rank is also the number of the helper's
// link.
type Join struct {
	ID     uint64
	Rank   uint8
	Shares []uint8 // the number of shards that each participant should own after the join, by rank
}

// Progress is the device's heartbeat while it handles a request other than a whole proof or a Leave. It is not an
// answer.
type Progress struct {
	StepCount   uint64 // the number of stages, results and pieces of keys so far, over all requests
	AwaitedRank uint8  // the rank of the helper for which an idle coordinator waits, or 0
}

// Journal is an encoded rpp.internal.v1.Journal, which lists the results that a group task has computed or received. It
// precedes the task's answer.
type Journal struct{ Message []byte }

// GPUWork reports the work of a GPU. A GPU device sends it before its answer to each task, and with ID 0 before its
// answer to a calibration in which the GPU has failed.
type GPUWork struct {
	ID      uint64
	Tasks   uint32
	Busy    time.Duration
	Failure string // why the CPU had to take over, or ""
}

// Drop withdraws a task that has not begun, and that task gets no answer. A task that has begun continues. Drop itself
// has no answer.
type Drop struct{ ID uint64 }

// Calibrate asks the device to measure its speed by proving a sample. Family is "family", "family/variant" or
// spec.Registered. The device answers with Measured or Failed.
type Calibrate struct{ Family string }

// Ready is the device's first message.
type Ready struct {
	Threads uint32
	Kernels string // the name of the CPU's kernels, or of the GPU
	// CanPrepare says that the device understands Prepare and Arrived.
	CanPrepare bool
}

// Held answers a Load or a LoadCircuit. It lists all keys that the device has, least recently used first.
type Held struct{ Keys []KeyID }

// Evicted lists keys that the device has just evicted to free memory for its work. It is not an answer.
type Evicted struct{ Keys []KeyID }

// KeyID identifies a loaded key by a chain ID and the fingerprint of a verifying key or circuit (see KeyIDOf).
type KeyID struct {
	ChainID     uint64
	Fingerprint [32]byte
}

// Advance says how much of the running task's work is done, and how much is done or under way, in millionths.
// It is not an answer.
type Advance struct {
	ID          uint64
	Done, Begun uint32
}

// KeyProgress says that the key which the device is making has advanced since the last such message. It has the
// millionths of the key that are done, and that are done or under way. It is not an answer.
type KeyProgress struct{ Done, Begun uint32 }

// Steps is an rpp.internal.v1.PartSteps of the running task, with the steps that have ended since the last such
// message. It is not an answer.
type Steps struct {
	ID      uint64
	Message []byte
}

// Stage reports the current stage of a task. A Stage without a name says that a group task is ready for its links'
// data.
type Stage struct {
	ID   uint64
	Name string
}

// Proved is the answer to a task that has succeeded.
type Proved struct {
	ID    uint64
	Usage Usage
	File  []byte
}

// Failed is the answer to a request that has failed. ID is 0 if the request was not a task.
type Failed struct {
	ID      uint64
	Outcome Outcome
	Usage   Usage
	Code    string
	Reason  string
	// Violation is an encoded rpp.v1.Violation, or nil.
	Violation []byte
}

// Measured is the answer to a Calibrate that has succeeded.
type Measured struct{ Usage Usage }

// Usage is the time and the memory that a task has used, and the work that it has done.
type Usage struct {
	Wall, CPU time.Duration
	PeakBytes uint64 // peak resident memory of the device's process; 0 if unknown
	Cells     uint64 // the work, in trace cells (rows times columns)
	Stages    []StageUsage
	Journal   *internalv1.Journal // not encoded here; the worker fills it in from a group task's Journal frame
	GPU       GPUWork             // not encoded here; the worker fills it in from the GPUWork frame
}

// StageUsage is the duration of one stage of a task.
type StageUsage struct {
	Name string
	Wall time.Duration
}

func (m *Ready) kind() Kind {
	if m.CanPrepare {
		return KindReadyToPrepare
	}
	return KindReady
}

func (m *Progress) kind() Kind {
	if m.AwaitedRank != 0 {
		return KindAwaiting
	}
	return KindProgress
}

func (*GPUWork) kind() Kind     { return KindGPUWork }
func (*Piece) kind() Kind       { return KindPiece }
func (*Join) kind() Kind        { return KindJoin }
func (*Journal) kind() Kind     { return KindJournal }
func (*Calibrate) kind() Kind   { return KindCalibrate }
func (*Drop) kind() Kind        { return KindDrop }
func (*Held) kind() Kind        { return KindHeld }
func (*Evicted) kind() Kind     { return KindEvicted }
func (*Advance) kind() Kind     { return KindAdvance }
func (*KeyProgress) kind() Kind { return KindKeyProgress }
func (*Steps) kind() Kind       { return KindSteps }
func (*Stage) kind() Kind       { return KindStage }
func (*Proved) kind() Kind      { return KindProved }
func (*Failed) kind() Kind      { return KindFailed }
func (*Measured) kind() Kind    { return KindMeasured }

func (m *LoadCircuit) kind() Kind {
	switch {
	case m.KeyKind != 0 && m.ValuesInFile:
		return KindPlannedMapped
	case m.KeyKind != 0:
		return KindPlannedCircuit
	case m.ValuesInFile:
		return KindMapped
	}
	return KindCircuit
}

func (m *Load) kind() Kind {
	if len(m.Evictable) > 0 {
		return KindPreloadEvicting
	}
	if m.IsPreload {
		return KindPreload
	}
	return KindLoad
}

func (m *Task) kind() Kind {
	witnessOutsideFrame := m.WitnessInFile || m.UsesKeptWitness
	if m.Role != Whole && (witnessOutsideFrame || m.Cut.LogShards > 0) {
		return KindCutGroupTask
	}
	if m.Role != Whole {
		return KindGroupTask
	}
	if m.WitnessInFile {
		return KindAttached
	}
	if m.UsesKeptWitness {
		return KindKept
	}
	return KindTask
}
