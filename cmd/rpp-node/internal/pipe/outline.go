package pipe

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"runtime"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit"
)

// A client that has filled the shared memory, but is still exporting its constraints, sends an outline before its request.
// The engine then commits to the traces beside the export.

// stageOutline tells the client that the engine has used its outline.
const stageOutline stark.Stage = "outline"

// outline describes a circuit without its constraints.
type outline struct {
	threads         int // 0 for all cores
	hasLookups      bool
	body, statement []byte
}

func decodeOutline(b []byte) (*outline, error) {
	malformed := fmt.Errorf("%w: the outline frame is malformed", errProtocol)
	if len(b) < 8 || binary.LittleEndian.Uint32(b[4:]) > 1 {
		return nil, malformed
	}
	body, rest, ok := cutBytes(b[8:])
	if !ok {
		return nil, malformed
	}
	statement, rest, ok := cutBytes(rest)
	if !ok || len(rest) > 0 {
		return nil, malformed
	}
	threads := int(min(binary.LittleEndian.Uint32(b), maxThreads))
	return &outline{threads: threads, hasLookups: b[4] == 1, body: body, statement: statement}, nil
}

// receive reads the request of a call, and follows an outline that precedes it.
func (c *call) receive() (*request, error) {
	h, err := nextHeader(c.socket)
	if err != nil {
		return nil, err
	}
	outlined := h.kind == frameOutline
	if outlined {
		if err := c.followOutline(h); err != nil {
			return nil, err
		}
		if h, err = nextHeader(c.socket); err != nil {
			return nil, err
		}
	}
	contents, err := h.readContents(c.socket, frameRequest, maxRequestBytes)
	if err != nil {
		return nil, err
	}
	q, err := decodeRequest(contents)
	if err == nil && outlined && (q.action != actionProve || q.deferred) {
		return nil, fmt.Errorf("%w: an outline must be followed by the request for a proof whose traces are not deferred", errProtocol)
	}
	return q, err
}

// followOutline begins the commitment to the traces, if the proof will run on the CPU and memory is plentiful. It ignores
// an invalid definition or statement, because the request will give the better error.
func (c *call) followOutline(h header) error {
	contents, err := h.readContents(c.socket, frameOutline, maxRequestBytes)
	if err != nil {
		return err
	}
	o, err := decodeOutline(contents)
	if err != nil || c.GPU != nil || c.LimitBytes != 0 {
		return err
	}
	s, err := usercircuit.Body(o.body)
	if err != nil || s.Scheme().Hides() {
		return nil
	}
	st, err := usercircuit.Statement(o.statement, s)
	if err != nil {
		return nil
	}
	dev := device.NewCPU(cmp.Or(o.threads, runtime.GOMAXPROCS(0)))
	mapped, copied := traceBytes(s, st)
	peak := st.Plans(dev.Workers(), engine.KeyOrdinary, engine.Mode{})[0].Footprint.Peak
	c.holdsEarly = c.budget.holdEarly(peak + mapped + copied)
	if !c.holdsEarly {
		return nil
	}
	c.foundBytes, _ = memory.Mapped()
	file, unmap, err := c.openTraces()
	if err != nil {
		return err
	}
	defer unmap()
	c.early, err = st.CommitEarly(file, o.hasLookups, dev)
	if err != nil {
		return err
	}
	c.report(stageOutline)
	return nil
}

// endEarlyHold frees the memory that the budget has held for an early commitment.
func (c *call) endEarlyHold() {
	if c.holdsEarly {
		c.holdsEarly = false
		c.budget.endEarly()
	}
}
