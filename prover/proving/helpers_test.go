package proving

import (
	"bytes"
	"errors"
	"net"
	"testing"
)

// helped returns options that cut everything for a helper, and a function that ends it.
func helped(help func(net.Conn) error) (Options, func() error) {
	here, there := net.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- help(there) }()
	return Options{Device: cpu, Helpers: []*Helper{NewHelper(here)}}, func() error { here.Close(); return <-ended }
}

// A helper changes no byte, and outlasts a proof that is refused.
func TestHelperServesManyProofs(t *testing.T) {
	f := fix(t)
	o, end := helped(func(c net.Conn) error { return Help(c, &f.keys, chain, cpu) })
	for _, o.Floor = range []float64{0, 120, 0} {
		m, err := Make(&f.keys, f.spec, f.witness, o)
		if (err != nil) != (o.Floor > 0) || err == nil && !bytes.Equal(m.File.Encode(), f.file) {
			t.Errorf("floor %v: another outcome than alone: %v", o.Floor, err)
		}
	}
	_, received := o.Helpers[0].Bytes()
	if err := errors.Join(o.Helpers[0].Err(), end()); err != nil || received == 0 {
		t.Errorf("%d bytes of the helper: %v", received, err)
	}
}

func TestHelperOfAnotherChain(t *testing.T) {
	f := fix(t)
	o, end := helped(func(c net.Conn) error { return Help(c, &f.keys, chain+1, cpu) })
	if m, err := Make(&f.keys, f.spec, f.witness, o); err != nil || !bytes.Equal(m.File.Encode(), f.file) {
		t.Errorf("another proof than alone: %v", err)
	}
	if err := end(); !errors.Is(err, ErrKey) || o.Helpers[0].Err() == nil {
		t.Errorf("the helper ends with %v, its link with %v", err, o.Helpers[0].Err())
	}
}

// A helper's false row gives no proof, and is not held against the witness.
func TestFalseRowOfAHelper(t *testing.T) {
	f := fix(t)
	for table, log := range f.keys.VK.Heights[0] {
		if log == 0 {
			continue // a single row is the coordinator's
		}
		o, end := helped(func(c net.Conn) error {
			s := Seat{Expanded: add(table, 0)}
			defer s.Release()
			return s.Help(c, &f.keys, f.spec, f.witness, Options{Device: cpu})
		})
		o.HelpersHaveWitness = true
		var invalid *InvalidWitness
		if _, err := Make(&f.keys, f.spec, f.witness, o); !errors.Is(err, ErrFault) || errors.As(err, &invalid) {
			t.Errorf("table %d: %v", table, err)
		}
		if err := end(); err != nil {
			t.Error(err)
		}
	}
}
