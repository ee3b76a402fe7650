package device

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/driver"
)

// Kind is the kind of a frame.
type Kind uint8

// The kinds: to the device below 128, from it above. They are never reused.
const (
	KindLoad            Kind = 1
	KindTask            Kind = 2
	KindCalibrate       Kind = 3
	KindDrop            Kind = 4
	KindPreload         Kind = 5
	KindGroupTask       Kind = 6
	KindPiece           Kind = 7 // both ways
	KindCircuit         Kind = 8
	KindAttached        Kind = 9
	KindCutGroupTask    Kind = 10
	KindPreloadEvicting Kind = 11
	KindJoin            Kind = 12
	KindKept            Kind = 13
	KindYield           Kind = 14
	KindRecover         Kind = 15
	KindLeave           Kind = 16
	KindMapped          Kind = 17
	KindCancel          Kind = 18
	// These two are KindCircuit and KindMapped with a kind of key.
	KindPlannedCircuit Kind = 19
	KindPlannedMapped  Kind = 20

	KindReady       Kind = 129
	KindHeld        Kind = 130
	KindStage       Kind = 131
	KindProved      Kind = 132
	KindFailed      Kind = 133
	KindMeasured    Kind = 134
	KindJournal     Kind = 135
	KindGPUWork     Kind = 136
	KindEvicted     Kind = 137
	KindProgress    Kind = 138
	KindClaim       Kind = 139
	KindRecovered   Kind = 140
	KindAdvance     Kind = 141
	KindAwaiting    Kind = 142
	KindSteps       Kind = 143
	KindKeyProgress Kind = 144
	KindCancelled   Kind = 145
)

// Message is what one frame says.
type Message interface {
	kind() Kind
	// encode gives the payload in two parts, the second possibly large and not copied.
	encode() (head, tail []byte)
}

// Load hands over a proving key. The device answers with Held or Failed. A spare key, which no
// task waits for, is kept only if no key except those in Displace must be evicted for it. For a node of an
// aggregate, the variant names a program, which the device compiles, and there is no blob.
type Load struct {
	KeyID
	Family, Variant string
	Blob            []byte
	// These two tell the kind of the frame. Only a spare key has Displace.
	IsPreload bool
	Evictable []KeyID
}

// LoadCircuit hands over a registered circuit: the body of its definition, and its preprocessed
// values. The device answers with Held or Failed. It holds the key under chain 0, in place of any
// earlier key with the same fingerprint.
type LoadCircuit struct {
	Fingerprint  [32]byte
	Body, Values []byte
	// ValuesInFile says that a file, which SendFile has passed before, replaces Values. It is a pipe if the kind of key is
	// streamed, and otherwise a memory file.
	ValuesInFile bool
	// KeyKind is the kind of key to make, or 0 for the kind that the circuit implies.
	KeyKind driver.KeyKind
}

// Task asks for a proof. The device answers with a Stage when one begins, unless it has
// just told of another, then with Proved or Failed. A task may be sent while another is
// proved: it waits.
type Task struct {
	ID      uint64 // chosen by the worker, repeated in the answers
	Spec    []byte // encoded
	Witness []byte
	// Of a proof that is split; they tell the kind of the frame. A Journal goes before the answer.
	Role      Role
	LinkCount uint8
	Cut       Cut
	// WitnessInFile means that the witness is in the memory file that SendFile has passed. For a whole
	// proof, it tells the kind of the frame. Such a task is not dropped.
	WitnessInFile bool
	// UsesKeptWitness means that the witness is the one that the device has taken over in its last task. It excludes Attached, and is otherwise like it.
	UsesKeptWitness bool
}

// Cut is how a coordinator divides its proof.
type Cut struct {
	LogShards   uint8 // 0 lets the coordinator choose, and the other fields do not count
	Accelerated bool  // a GPU takes part
	Relayed     bool  // the task's last link is the relay for the quotient
	// Shares has the number of shards of each participant, the coordinator's first. It is empty for equal numbers.
	Shares []uint8
}

// Role is a device's in a proof. Only a conductor's answer has a proof file.
type Role uint8

// The roles.
const (
	Whole       Role = 0
	Coordinates Role = 1
	Helps       Role = 2
	// Resumes is added to either: the device goes on with the seat that it has of this proof, if any.
	Resumes Role = 4
	// AcceptsHelpers is added to a coordinator's role if helpers may join its proof.
	AcceptsHelpers Role = 8
)

// Piece is bytes of a stream between two participants of a task. One without any ends the stream.
type Piece struct {
	ID   uint64
	Link uint8
	Data []byte
}

// Join adds a helper to the running task of an open coordinator. The position is also the number of its link.
type Join struct {
	ID     uint64
	Rank   uint8
	Shares []uint8 // the number of shards that each participant should own from now on, by position
}

// Progress shows that the device's process runs, while it loads a key or has a seat. It is not an answer.
type Progress struct {
	StepCount   uint64 // the stages, results and pieces of keys so far, of all tasks
	AwaitedRank uint8  // the position of the helper for which an idle coordinator waits, or 0
}

// Journal is an rpp.internal.v1.Journal of the task at hand.
type Journal struct{ Message []byte }

// GPUWork goes before each answer of a device that is a GPU.
type GPUWork struct {
	ID      uint64
	Tasks   uint32
	Busy    time.Duration
	Failure string // why the processor has taken over, if it has
}

// Drop takes back a task that has not begun; neither has an answer then. One that has begun
// goes on.
type Drop struct{ ID uint64 }

// Calibrate asks for the proof of a sample, of a family or a family/variant, which nobody wants.
// The device answers with Measured or Failed.
type Calibrate struct{ Family string }

// Ready is the device's first message.
type Ready struct {
	Threads uint32
	Kernels string
}

// Held lists the keys that the device now has, as they were loaded.
type Held struct{ Keys []KeyID }

// Evicted lists keys that the device has just evicted to make room for its work. It is not an answer.
type Evicted struct{ Keys []KeyID }

// KeyID names a loaded key: a verifying key's fingerprint, and a chain.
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

// Stage says that a stage of a task begins.
type Stage struct {
	ID   uint64
	Name string
}

// Proved is the proof that a task asked for.
type Proved struct {
	ID    uint64
	Usage Usage
	File  []byte
}

// Failed says why there is none. ID is 0 if no task was meant.
type Failed struct {
	ID      uint64
	Outcome Outcome
	Usage   Usage
	Code    string
	Reason  string
	// Violation is an encoded rpp.v1.Violation, or nil.
	Violation []byte
}

// Measured is what a calibration took.
type Measured struct{ Usage Usage }

// Usage is what a task took.
type Usage struct {
	Wall, CPU time.Duration
	PeakBytes uint64 // resident, of the device's process
	Cells     uint64 // of the traces
	Stages    []StageUsage
	Journal   *internalv1.Journal // of a proof that is split; it has a frame of its own
	GPU       GPUWork             // likewise
}

// StageUsage is what one stage of it took.
type StageUsage struct {
	Name string
	Wall time.Duration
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
func (*Ready) kind() Kind       { return KindReady }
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
	if m.Role != Whole && (m.WitnessInFile || m.UsesKeptWitness || m.Cut.LogShards > 0) {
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
