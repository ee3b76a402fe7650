package worker

import (
	"context"
	"io"
	"os"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/handover"
)

// This file defines what a Worker needs from its node: connections, sources of inputs, and devices. A grant is the
// leader's message that assigns a part (work on one job) to a device. A split proof is computed by a group of
// participants: a coordinator and its helpers.

// Leader connects to the cluster's current leader.
type Leader interface {
	// Session opens a stream to the leader that is known now; it fails if there is none.
	// The stream ends with ctx.
	Session(ctx context.Context) (Stream, error)
}

// Stream is the connection of one session. One goroutine sends and one receives. Close may be called from any
// goroutine, more than once, and ends both. Once the leader has ended the stream, Send returns io.EOF and Receive
// returns the reason.
type Stream interface {
	Send(*internalv1.WorkerMessage) error
	Receive() (*internalv1.LeaderMessage, error)
	Close() error
}

// Peers are the other workers.
type Peers interface {
	// OpenLink opens a link to the worker of a participant (a Seat on the wire), within ctx. A link connects a
	// coordinator to a helper, or downloads the witness or quotient from that worker.
	OpenLink(ctx context.Context, to *internalv1.Seat) (Link, error)
}

// PieceStream carries messages between two participants of a split proof. One goroutine sends and one receives.
type PieceStream interface {
	// Send does not keep the piece's data.
	Send(*internalv1.Piece) error
	// Receive reads the data of an ordinary piece into buffer, and may return a long piece in several parts. A piece with
	// an Extent gets new memory.
	Receive(buffer []byte) (*internalv1.Piece, error)
}

// Link is a PieceStream that can be closed. Close may be called from any goroutine, more than once. Pieces that were
// sent are still delivered, and blocked calls return soon.
type Link interface {
	PieceStream
	Close()
}

// Relays are the voters (Raft members) through which a submitting program, the feeder, can send a witness to the
// worker without the cluster storing it.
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
	// Download returns one piece of preprocessed values that are too large for Leased, checked against its digest.
	Download(ctx context.Context, g *internalv1.Grant, piece fsm.Digest) ([]byte, error)
}

// Witnesses finds the witnesses of granted parts.
type Witnesses interface {
	// Fetch returns the witness that a grant names. The worker owns the result, and overwrites it after use.
	Fetch(ctx context.Context, g *internalv1.Grant) ([]byte, error)
}

// Children finds the inputs of an aggregation's node. An aggregation is a tree of jobs, in which each node proves that
// the proofs of its children are valid.
type Children interface {
	// Proof returns the proof file with one of the digests that the grant lists. The worker checks the digest.
	Proof(ctx context.Context, g *internalv1.Grant, digest []byte) ([]byte, error)
}

// Device proves one task at a time.
type Device interface {
	Info() Info
	// Run proves a task. It calls begin with an empty stage as soon as the device has the task, and then for each long
	// stage, always on the goroutine that called Run. If the task fails, the error is a *device.Error. If ctx ends, Run
	// stops the attempt and returns ctx's error once the device is free; see Task.Needed. Run must not keep the task's
	// witness, unless the device has taken it over (see Task.HandOverWitness).
	Run(ctx context.Context, t *Task, begin func(stage string)) (*Result, error)
	// Next announces the task that will most likely follow the running task, so that the device may begin it early. A
	// nil task withdraws the announcement. Next may be called at any time, from one goroutine, and must not keep the
	// witness after it returns.
	Next(t *Task)
	// Keep preloads a task's key into the device's memory, without proving the task, if the key fits beside
	// the keys in Task.ProtectedKeys. It waits for the running task.
	Keep(ctx context.Context, t *Task) error
	// Evicted counts, by family, the keys that were evicted since the last call.
	Evicted() map[string]int
	// Calibrate measures trace cells per second on a sample of a circuit family, or of "family/variant". It has no
	// deadline: a device that hangs must give up by itself, with the outcome device.TimeLimit.
	Calibrate(ctx context.Context, family string) (float64, error)
	// ResidentBytes returns the memory that the device uses now.
	ResidentBytes() int64
	Close() error
}

// Preparer is a Device that can begin a group's task while the witness is still arriving.
type Preparer interface {
	// Prepare announces the task of the participant with the given rank. Task.WitnessFile is incomplete, and Task.Cut has
	// the shares of all participants. Prepare does not wait for the device, and returns nil if the device is not idle or
	// lacks the key.
	Prepare(t *Task, rank uint8) Preparation
}

// Preparation is a device's work on an arriving witness. The device's next Run of the same job continues it, if the
// whole witness has been announced before.
type Preparation interface {
	// Arrived lets the device read the first bytes of the witness. The whole size says that the digest is correct.
	Arrived(bytes int64)
	KeptState
}

// KeptState is work on a split proof that a device holds outside a task, and that reads the worker's WitnessFile.
type KeptState interface {
	// Release lets the device free the work, unless a task has continued it. It does not wait.
	Release()
}

// StuckReporter is a Device that can get stuck: its process hangs and cannot be killed.
type StuckReporter interface {
	// Stuck reports whether the device is stuck now. The channel is closed when that may have changed.
	Stuck() (stuck bool, changed <-chan struct{})
}

// CPUFallback is a Device that proves on the CPU while its GPU is set aside, which means out of service after a failure.
type CPUFallback interface {
	// SetAside says why the GPU is set aside, or returns "". The channel is closed when that may have changed.
	SetAside() (reason string, changed <-chan struct{})
}

// Task is one part to prove.
type Task struct {
	Spec      *spec.Spec
	Key       []byte        // encoded proving key, or the body of a registered circuit's definition; nil for an aggregate's node
	Witness   []byte        // for a node of an aggregate, its children's proofs, as device.AppendChild writes them
	TimeLimit time.Duration // 0 for none
	// StallLimit limits the time in which the proof does not advance. 0 means none.
	StallLimit time.Duration
	// ProtectedKeys, for Keep, lists the keys that must not be evicted for this key. If it is nil, no key may be evicted.
	ProtectedKeys []device.KeyID
	// Alone asks for a fresh process, which holds no keys or buffers of other tasks.
	Alone bool
	// Exclusive says that the task needs the memory of the other devices (slots) on its GPU. They are idle meanwhile.
	Exclusive bool
	// PeakBytes is the task's predicted memory in the measure of Info.MemoryBytes, or 0 if it is unknown.
	PeakBytes int64
	// Preempts, for a device whose Info has CanPause, says that another Run is under way. The device pauses that task until
	// this task has ended, and the pause counts toward neither its time limit nor its usage.
	Preempts bool
	// Role, Links and Cut describe a split proof. Links lead from a coordinator to its helpers, or from a helper to its
	// coordinator. If Cut.Relayed is set, a last link leads to the relay for the quotient.
	Role  device.Role
	Links []Link
	Cut   device.Cut
	// Joins delivers the links to the helpers that join a coordinator's proof while it runs.
	Joins <-chan Joiner
	// Progress, if set, is called for each sign of life from the device.
	Progress func(device.Progress)
	// Advance, if set, gets two shares of the proof, in millionths: what is done, and what is done or under way.
	Advance func(done, begun uint32)
	// KeyProgress is like Advance, for building the task's key. Its last call says that all is done.
	KeyProgress func(done, begun uint32)
	// Steps, if set, gets the timed steps that the device reports, and may keep them.
	Steps func(*internalv1.PartSteps)
	// Displaced and Needed both limit how long a task goes on after its context has ended. A helper may still finish its
	// current step, because a new coordinator may take the proof over and use the result. Displaced is closed when the
	// helper must stop.
	Displaced <-chan struct{}
	// Needed is closed if the task's context has ended, and another task waits for the device. From then on, the device
	// waits for the task to stop only about as long as a restart of its process would take. Nil counts as closed.
	Needed <-chan struct{}
	// Values and ValuesDigest are a registered circuit's preprocessed values and their digest, or zero if it has none.
	Values       []byte
	ValuesDigest [32]byte
	// KeyKind is the kind of key that the grant's plan names for a registered circuit, or 0 if the device chooses.
	KeyKind engine.KeyKind
	// ValuesFile is the memory file that replaces large Values. The worker closes it. It ends with ValuesPadding unused
	// bytes, because some systems round its size up to whole pages.
	ValuesFile    *os.File
	ValuesPadding int64
	// DownloadValues replaces ValuesFile if the device builds the key while the values stream in. It is called only if
	// the device lacks the key, and returns at the latest when the task's context has ended.
	DownloadValues func(to io.Writer) error
	// QuotientBytes is the size of the quotient that a group passes on, or 0 if it is unknown.
	QuotientBytes int64
	// WitnessFile is the memory file that replaces Witness if the submitting program has sent the witness (an attached
	// job), or if the witness of a registered circuit is large. The worker closes it.
	WitnessFile *os.File
	// WitnessPadding is like ValuesPadding, for WitnessFile.
	WitnessPadding int64
	// HandOverWitness, if set, is called when the device wants to take WitnessFile over. It returns once the worker no
	// longer needs the file.
	HandOverWitness func(OwnedWitness)
	// KeepsState, if set, is called if the device keeps its work for a takeover without having taken WitnessFile over.
	KeepsState func(KeptState)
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
	// Recover returns the next bytes of the witness from a position in panel order (see package handover), while a task
	// that has the witness runs. The caller owns the bytes. It fails if the device is paused. Only one call may be
	// under way.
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
	Shares []uint8 // the number of shards that each participant should own after the join, by rank
}

// MaxDevices bounds the devices of a worker.
const MaxDevices = workerstate.MaxDevices

// Info describes a device, and Result is the outcome of a successful task.
type (
	Info   = workerstate.Info
	Result = workerstate.Result
)
