package worker

import (
	"context"
	"io"
	"os"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/handover"
	"rpp-node/prover/spec"
)

// Leader is whoever leads the cluster now.
type Leader interface {
	// Session opens a stream to the leader that is known now; it fails if there is none.
	// The stream ends with ctx.
	Session(ctx context.Context) (Stream, error)
}

// Stream is one session. One goroutine sends, one receives; Close may come from others,
// more than once, and ends both. Once the leader has ended it, Send returns an io.EOF and
// Receive the reason.
type Stream interface {
	Send(*internalv1.WorkerMessage) error
	Receive() (*internalv1.LeaderMessage, error)
	Close() error
}

// Peers are the other workers.
type Peers interface {
	// OpenLink opens a link to the worker of a seat, within ctx. It also serves to get cargo from that worker.
	OpenLink(ctx context.Context, to *internalv1.Seat) (Link, error)
}

// PieceStream go between a conductor and a helper. One goroutine sends, one receives.
// Receive may overwrite the data of the last but one piece that had data and no extent.
type PieceStream interface {
	Send(*internalv1.Piece) error
	Receive() (*internalv1.Piece, error)
}

// Link is one end of such a stream. Close may come from any goroutine, more than once; what was sent
// still goes out, and calls that wait end soon.
type Link interface {
	PieceStream
	Close()
}

// Relays are the voters through which a caller can feed attached traces.
type Relays interface {
	// Offer lets the feeders reach Worker.Feed through the relays, and returns when ctx has ended.
	Offer(ctx context.Context, t feed.Terms)
}

// Keys finds proving keys.
type Keys interface {
	// Proving returns the encoded proving key of a fingerprint. The worker only reads it.
	Proving(ctx context.Context, fingerprint [32]byte) ([]byte, error)
}

// Circuits finds the registered circuits of granted parts.
type Circuits interface {
	// Leased returns the body of the definition and the preprocessed values that a grant names,
	// checked against their digests. The worker only reads them.
	Leased(ctx context.Context, g *internalv1.Grant) (body, values []byte, err error)
	// Download returns a piece of large values, which Leased leaves out, checked against its digest.
	Download(ctx context.Context, g *internalv1.Grant, piece fsm.Digest) ([]byte, error)
}

// Witnesses finds the witnesses of granted parts.
type Witnesses interface {
	// Fetch returns the witness that a grant names, which is the worker's from then on: it
	// overwrites it after use.
	Fetch(ctx context.Context, g *internalv1.Grant) ([]byte, error)
}

// Children finds the proofs that the granted nodes of aggregates verify.
type Children interface {
	// Proof returns the proof file with one of the digests that the grant lists. The worker checks the digest.
	Proof(ctx context.Context, g *internalv1.Grant, digest []byte) ([]byte, error)
}

// Device proves one task at a time.
type Device interface {
	Info() Info
	// Run proves a task; begin is told at once when the device has it, with no stage, and of
	// stages that take long, on Run's goroutine. A task that gives
	// no proof is a *device.Error. If ctx ends, Run gives the attempt up and returns ctx's error
	// once the device is free; see Task.Needed. Run must not keep the task's witness.
	Run(ctx context.Context, t *Task, begin func(stage string)) (*Result, error)
	// Next says what Run will most likely be asked for after the task that runs, nil if that
	// is no longer known; the device may begin it early. It may be called at any time, from one
	// goroutine, and keeps the witness no longer than the call.
	Next(t *Task)
	// Keep has the device take a task's key into memory, without its witness, if the key fits beside
	// the keys in Task.ProtectedKeys. It waits for the running task.
	Keep(ctx context.Context, t *Task) error
	// Evicted counts, by family, the keys that had to go for others since it was asked last.
	Evicted() map[string]int
	// Calibrate measures cells a second on a sample of a family, or of a family/variant. It has no deadline: a device
	// that hangs must give up by itself, with the outcome device.TimeLimit.
	Calibrate(ctx context.Context, family string) (float64, error)
	// ResidentBytes is the memory that it takes now.
	ResidentBytes() int64
	Close() error
}

// StuckReporter is a Device that can get stuck: its process hangs and cannot be killed.
type StuckReporter interface {
	// Stuck reports whether the device is stuck now. The channel is closed when that may have changed.
	Stuck() (stuck bool, changed <-chan struct{})
}

// CPUFallback is a Device that proves on the CPU while its GPU is set aside.
type CPUFallback interface {
	// SetAside says why the GPU is set aside, or returns "". The channel is closed when that may have changed.
	SetAside() (reason string, changed <-chan struct{})
}

// Task is one part to prove.
type Task struct {
	Spec      *spec.Spec
	Key       []byte        // encoded proving key, or the body of a registered circuit's definition; a node has none
	Witness   []byte        // of a node: its children's proofs, as device.AppendChild writes them
	TimeLimit time.Duration // 0 for none
	// StallLimit limits the time in which the proof does not advance. 0 means none.
	StallLimit time.Duration
	// ProtectedKeys, for Keep, lists the keys that must not be evicted for this key. If it is nil, no key may be evicted.
	ProtectedKeys []device.KeyID
	// Alone asks for a device in which nothing of other tasks is left.
	Alone bool
	// Exclusive says that the task needs the memory of the other slots of its GPU. They are idle meanwhile.
	Exclusive bool
	// PeakBytes is the task's predicted memory in the measure of Info.MemoryBytes, or 0 if it is unknown.
	PeakBytes int64
	// Preempts, for a device whose Info has Pauses, says that another Run is under way. The device pauses that task until
	// this task has ended, and the pause counts toward neither its time limit nor its usage.
	Preempts bool
	// Of a proof that is split: Links lead to the helpers, or to the conductor.
	Role  device.Role
	Links []Link
	Cut   device.Cut
	// Joins brings the links to the helpers that join the proof of an open coordinator.
	Joins <-chan Joiner
	// Progress, if set, is called whenever the device shows that it runs.
	Progress func(device.Progress)
	// Advance, if set, gets the contents of each device.Advance.
	Advance func(done, begun uint32)
	// KeyProgress, if set, gets the contents of each device.KeyProgress of the task's key. Its last call says that all is done.
	KeyProgress func(done, begun uint32)
	// Steps, if set, gets the contents of each device.Steps, and may keep them.
	Steps func(*internalv1.PartSteps)
	// Displaced is closed if the task's context has ended, and nobody waits for the task's results any longer. Until
	// then, a helper may end its step.
	Displaced <-chan struct{}
	// Needed is closed if the task's context has ended, and another task waits for the device. From then on, the device
	// takes about as long to stop the task as a restart would cost. Nil counts as closed.
	Needed <-chan struct{}
	// Of a registered circuit: its preprocessed values and their digest, both zero if it has none.
	Values       []byte
	ValuesDigest [32]byte
	// KeyKind is the kind of key that the grant's plan names for a registered circuit, or 0 for the implied kind.
	KeyKind driver.KeyKind
	// ValuesFile is the memory file that replaces large Values. It has ValuesPadding further bytes. The worker closes it.
	ValuesFile    *os.File
	ValuesPadding int64
	// DownloadValues replaces ValuesFile if the kind of key is streamed. It is called only if the device lacks the key, and
	// returns at the latest when the task's context has ended.
	DownloadValues func(to io.Writer) error
	// QuotientBytes is the size of the quotient that a group passes on, or 0 if it is unknown.
	QuotientBytes int64
	// WitnessFile is the memory file that replaces Witness in an attached job, and in a large stored job. The worker closes it.
	WitnessFile *os.File
	// WitnessPadding is the number of bytes that WitnessFile has after the witness.
	WitnessPadding int64
	// HandOverWitness, if set, is called when the device wants to take WitnessFile over. It returns once the worker no longer reads the file.
	HandOverWitness func(OwnedWitness)
	// KeptWitness, if set, replaces Witness and WitnessFile: the device has taken the witness over in an earlier task.
	KeptWitness OwnedWitness
}

// Helpers is the number of helpers with which a coordinator's task begins. The link to the relay is not a helper.
func (t *Task) Helpers() int {
	if t.Cut.Relayed {
		return len(t.Links) - 1
	}
	return len(t.Links)
}

// OwnedWitness is a witness that a device has taken over. Its methods may be called from any goroutine.
type OwnedWitness interface {
	// Recover returns the next bytes from a position in panel order on (see package handover), while a task that has
	// the witness runs. They become the caller's. It fails if the device is paused. Only one call may be under way.
	Recover(ctx context.Context, position int64) (handover.Piece, error)
	// Kept reports whether the last task has ended and left the witness for another task. It does not wait.
	Kept() bool
	// Release lets the device free a kept witness. It does not wait.
	Release()
}

// Joiner is a helper that joins a running proof.
type Joiner struct {
	Link
	Rank   uint8
	Shares []uint8 // as in device.Join
}

// MaxDevices bounds the devices of a worker.
const MaxDevices = workerstate.MaxDevices

// Info is what a device is, Result what it makes.
type (
	Info   = workerstate.Info
	Result = workerstate.Result
)
