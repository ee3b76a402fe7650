package pipe

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"slices"
	"time"

	"rpp-node/cluster/process/crash"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom"
)

// call is one request. It belongs to one goroutine.
type call struct {
	*Server
	socket *net.UnixConn
	traces *os.File

	dev   *device.CPU
	claim *claim // on the budget; nil if the call has none
	large bool

	submitted *[jobBytes]byte // the job that the cluster has accepted from this call, or nil

	foundKey bool           // the cache had the key when the call last planned its memory
	leanKey  engine.KeyKind // 0 unless the proof needs a leaner key than Server.usualKey

	early      custom.Early // nil unless an outline has begun the commitment to the traces
	foundBytes int64        // the buffers that earlier calls had left mapped when that commitment began
	holdsEarly bool         // the budget holds memory for that commitment

	mapping *mapping // of the shared memory, if a GPU reads the traces from there
	origin  origin
}

// serve answers the call. Memory is given back after the answer, so that the client need not wait.
func (c *call) serve() {
	defer c.calls.end()
	defer c.close()
	t, answer, err := c.run()
	if err != nil {
		if c.GPU != nil && c.calls.begin() {
			time.AfterFunc(followUpTimeout, c.calls.end)
		}
		t, answer = frameError, encodeFailure(err, c.Code(err))
	}
	// The write fails only if the client has gone, and then nobody knows the job that it has submitted.
	if err := writeFrame(c.socket, t, answer); err != nil && c.submitted != nil {
		c.Cluster.Abandon(context.Background(), *c.submitted)
	}
}

func (c *call) close() {
	_ = c.socket.Close() // nothing is buffered
	_ = c.traces.Close() // it was only read and mapped
	if c.early != nil {
		c.early.Release()
	}
	if c.mapping != nil {
		c.GPU.discard(c.mapping)
	}
	c.endEarlyHold()
	c.giveBack()
}

// run returns the frame that ends the call.
func (c *call) run() (t frameType, answer []byte, err error) {
	defer func() {
		// The prover panics if no proof of work exists.
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the engine failed: %s", crash.Redact(cause))
		}
	}()
	defer memory.Catch(&err)
	q, err := c.receive()
	if err != nil {
		return 0, nil, err
	}
	if q.seed != nil {
		defer clear(q.seed[:])
		if err := mask.CheckSeed(q.seed); err != nil {
			return 0, nil, fmt.Errorf("%w: the seed of the masks must be random, but %w", errProtocol, err)
		}
	}
	q.accepted, err = weakness.Parse(slices.Concat(q.acceptWeaknesses, c.AcceptWeaknesses))
	if err != nil {
		return 0, nil, err
	}
	if q.needsCluster() && c.Cluster == nil {
		return 0, nil, fmt.Errorf("%w: this engine was started without the identity of a cluster", errProtocol)
	}
	c.report(stageSetUp)
	switch q.action {
	case actionSubmit, actionSubmitRegistered:
		answer, err = c.submit(q)
		return frameJob, answer, err
	case actionCollect, actionFind, actionProgress, actionCancel, actionAbandon, actionCheckIdentity:
		return c.askCluster(q)
	case actionFollow:
		err = c.follow()
	case actionCheckCircuit:
		defer c.budget.leaveGarbage()
		if err = c.checkCircuit(q); err == nil {
			answer = binary.LittleEndian.AppendUint64(nil, uint64(c.budget.spareBytes()))
		}
	case actionConvert:
		defer c.budget.leaveGarbage()
		answer, err = convert(q)
	case actionCommit:
		err = c.commit(q)
	case actionCommitLightly:
		err = c.commitLightly(q)
	default:
		answer, err = c.proveOrCheck(q)
		if err == nil && q.action == actionProve && q.wantsOrigin {
			_ = writeFrame(c.socket, frameOrigin, c.origin.encode()) // it fails only if the client has gone
		}
		if err == nil {
			c.returnTraces()
		}
	}
	return frameProof, answer, err
}

// proveOrCheck serves a request on this machine.
func (c *call) proveOrCheck(q *request) ([]byte, error) {
	c.dev = device.NewCPU(cmp.Or(q.threads, runtime.GOMAXPROCS(0)))
	if err := c.claimMapping(); err != nil {
		return nil, err
	}
	r, err := c.reserveDevice(q)
	if err != nil {
		return nil, err
	}
	c.endEarlyHold() // The reservation includes the commitment.
	key, st, plan := r.key, r.statement, r.ProvingPlan
	if key.Circuit().Scheme().Hides() {
		c.hasHidden.Store(true)
	}
	onStage := c.admit(r)
	if q.deferred {
		if err := c.askForTraces(); err != nil {
			return nil, err
		}
	}
	if err := c.chooseMapping(plan.GPU && !q.deferred && !key.Circuit().Scheme().Hides()); err != nil {
		return nil, err
	}
	traces, err := c.readTraces(st)
	if err != nil {
		return nil, err
	}
	if q.action == actionCheck {
		return nil, key.Diagnose(traces, c.dev, q.accepted, c.watchClient().Err)
	}
	c.notify(plan.Notice)
	var onVerified func()
	if q.verifies {
		onVerified = func() { c.origin.verified = true }
	}
	client := c.watchClient()
	prove := func(dev shard.Accelerator, beforeStep func() error) ([]byte, error) {
		return key.Prove(plan, traces, q.seed, engine.Options{
			Device: c.dev, Accelerator: dev, Plan: shard.DefaultPlan(), Stop: beforeStep, Accepted: q.accepted,
			OnVerified: onVerified,
			Begin: func(stage stark.Stage) {
				if stage != stark.StageDone {
					c.report(stage)
				}
				onStage(stage)
			},
		})
	}
	if plan.GPU {
		return c.onGPU(client, gpuJob{gpus.SchemeOf(key.Circuit().Scheme()), plan.Footprint.Peak, q.requiresGPU, prove})
	}
	return prove(nil, client.Err)
}

// origin tells the client how its proof was made.
type origin struct {
	verified bool   // the request has asked for our verifier, which has accepted the proof
	gpu      string // the GPU that has made the whole proof, or empty
}

func (o origin) encode() []byte {
	var verified uint32
	if o.verified {
		verified = 1
	}
	return appendString(binary.LittleEndian.AppendUint32(nil, verified), o.gpu)
}

// notify sends the user a message, unless it is empty.
func (c *call) notify(notice string) {
	if notice != "" {
		_ = writeFrame(c.socket, frameNotice, []byte(notice)) // watchClient notices a client that has gone
	}
}

// stageSetUp precedes the prover's stages. The definition, the statement and the traces are read in it.
const stageSetUp stark.Stage = "set-up"

// report tells the client that a stage begins.
func (c *call) report(stage stark.Stage) {
	_ = writeFrame(c.socket, frameStage, []byte(stage)) // watchClient notices a client that has gone
}

// watchClient returns a context that ends when either side closes the call socket. Nothing else
// may read the socket afterwards.
func (c *call) watchClient() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, c.socket) // any error means that the call is over
	}()
	return ctx
}
