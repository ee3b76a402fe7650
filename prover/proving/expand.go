package proving

import (
	"maps"
	"slices"
	"sync"
	"unsafe"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/stark"
)

// expand makes the traces on a device, and checks their sizes, which index memory from there on. The proof
// shows almost for free whether they satisfy the circuit, so only a witness that is refused is checked row by row.
//
// With deferring set, the permutation tables are left for an accelerator to fill. The caller must then
// call putGiven when the proof has ended.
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
		putGiven(slices.Collect(maps.Values(deferred)))
		return nil, &InvalidWitness{Err: err}
	}
	w := &stark.Witness{Traces: traces, Publics: publics}
	for _, t := range traces {
		w.Deferred = append(w.Deferred, deferred[unsafe.SliceData(t.Values)])
	}
	if err := k.PK.Sys.Circuit.CheckShape(traces, publics); err != nil {
		putAll(traces)
		putGiven(w.Deferred)
		return nil, &InvalidWitness{Broken: true, Err: err}
	}
	return w, nil
}

// putGiven gives back the columns from which deferred traces are computed.
func putGiven(deferred []*matrix.Deferred) {
	for _, d := range deferred {
		if d != nil {
			d.Given.Put()
		}
	}
}
