package family

import (
	"bytes"
	"errors"
	"net"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/split"
)

// cutting divides even the smallest tables into shards.
var cutting = engine.Options{Device: cpu}

// helped returns a helper, and a function that ends it.
func helped(help func(net.Conn) error) (*split.Peer, func() error) {
	here, there := net.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- help(there) }()
	return &split.Peer{Stream: here}, func() error { here.Close(); return <-ended }
}

// A helper changes no byte, and outlasts a proof that is refused.
func TestHelperServesManyProofs(t *testing.T) {
	f := small()
	helper, end := helped(func(c net.Conn) error { return Serve(c, &f.keys, chain, cpu) })
	p, keys := must(Prepare(f.spec.Family, f.witness)), f.keys
	for _, keys.Floor = range []float64{0, 120, 0} {
		m, err := p.Prove(&keys, chain, cutting, helper)
		if (err != nil) != (keys.Floor > 0) || err == nil && !bytes.Equal(m.File.Encode(), f.file) {
			t.Errorf("floor %v: another outcome than alone: %v", keys.Floor, err)
		}
	}
	if err := errors.Join(helper.Err, end()); err != nil || helper.Received == 0 {
		t.Errorf("%d bytes of the helper: %v", helper.Received, err)
	}
}

func TestHelperOfAnotherChain(t *testing.T) {
	f := small()
	helper, end := helped(func(c net.Conn) error { return Serve(c, &f.keys, chain+1, cpu) })
	p := must(Prepare(f.spec.Family, f.witness))
	if m, err := p.Prove(&f.keys, chain, cutting, helper); err != nil || !bytes.Equal(m.File.Encode(), f.file) {
		t.Errorf("another proof than alone: %v", err)
	}
	if err := end(); !errors.Is(err, engine.ErrKey) || helper.Err == nil {
		t.Errorf("the helper ends with %v, its link with %v", err, helper.Err)
	}
}

// A helper's false row gives no proof, and is not held against the witness.
func TestFalseRowOfAHelper(t *testing.T) {
	f := small()
	for table, log := range f.keys.VK.Heights[0] {
		if log == 0 {
			continue // a single row is the coordinator's
		}
		helper, end := helped(func(c net.Conn) error {
			state := &engine.StateHolder{Held: &engine.SplitState{OnTraces: add(table, 0)}}
			defer state.Release()
			return Help(c, &f.keys, f.spec, f.witness, engine.Options{Device: cpu, Group: &engine.Group{State: state}})
		})
		o := cutting
		o.Group = &engine.Group{State: new(engine.StateHolder), Helpers: []*split.Peer{helper}}
		var invalid *engine.InvalidWitness
		if _, err := Make(&f.keys, f.spec, f.witness, o); !errors.Is(err, engine.ErrFault) || errors.As(err, &invalid) {
			t.Errorf("table %d: %v", table, err)
		}
		o.Group.State.Release()
		if err := end(); err != nil {
			t.Error(err)
		}
	}
}
