package family

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"unsafe"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// expand makes the traces on a device, and checks their sizes, which index memory from there on. The proof
// shows almost for free whether they satisfy the circuit, so only a witness that is refused is checked row by row.
//
// With deferring set, the permutation tables are left for an accelerator to fill.
func (p *Prepared) expand(k *Keys, dev device.Device, deferring bool) (*stark.Witness, error) {
	tracer := gadget.Tracer{Loop: dev.For}
	var mu sync.Mutex
	deferred := map[*field.Elem]*matrix.Deferred{} // by the first cell of the trace
	if deferring {
		tracer.Defer = func(trace matrix.Matrix, rest *matrix.Deferred) {
			mu.Lock()
			defer mu.Unlock()
			deferred[unsafe.SliceData(trace.Values)] = rest
		}
	}
	traces, publics, err := circuit.TracesOn(p.Witness, tracer)
	if err != nil {
		engine.PutDeferred(slices.Collect(maps.Values(deferred)))
		return nil, &engine.InvalidWitness{Err: err}
	}
	w := &stark.Witness{Traces: traces, Publics: publics}
	for _, t := range traces {
		w.Deferred = append(w.Deferred, deferred[unsafe.SliceData(t.Values)])
	}
	if err := k.PK.Sys.Circuit.CheckShape(traces, publics); err != nil {
		engine.PutTraces(traces)
		engine.PutDeferred(w.Deferred)
		return nil, &engine.InvalidWitness{Broken: true, Err: err}
	}
	return w, nil
}

// diagnose returns where the witness breaks the circuit, or nil. A proof has used the traces up, so they are made again.
func (p *Prepared) diagnose(c *air.Circuit) error {
	traces, publics, err := p.Witness.Traces()
	if err != nil {
		return fmt.Errorf("%w: the first trace generation from the witness succeeded, but the second failed: %w", engine.ErrFault, err)
	}
	defer engine.PutTraces(traces)
	if err := c.Check(traces, publics); err != nil {
		return &engine.InvalidWitness{Broken: true, Err: err}
	}
	return nil
}
