package device

import (
	"io"

	"rpp-node/prover/custom"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

// prover is a loaded key, of a built-in family, of a registered circuit or of a program of aggregates.
type prover interface {
	Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error)
	Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error
	// PeakBytes is the memory for which other keys must make room before a witness is proved.
	PeakBytes(witness []byte, workers int) int64
	Release()
}

// proof is the file that a task has made, and the work that it took. A helper's proof is the zero value.
type proof struct {
	file  []byte
	cells uint64
}

func encoded(made *proving.Made, err error) (proof, error) {
	if err != nil {
		return proof{}, err
	}
	return proof{made.File.Encode(), made.Cells}, nil
}

// circuitKey is the prover of a registered circuit.
type circuitKey struct {
	custom.JobKey
	values *mappedFile // nil unless the preprocessed values are large; the key may use them in place
}

func (k circuitKey) Release() {
	k.JobKey.Release()
	if k.values != nil {
		k.values.close()
	}
}

func (k circuitKey) Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error) {
	return encoded(k.JobKey.Make(sp, witness, o))
}

// familyKeys is the prover of a built-in family's variant.
type familyKeys struct{ *proving.Keys }

func (k familyKeys) Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error) {
	return encoded(proving.Make(k.Keys, sp, witness, builtInOptions(o)))
}

func (k familyKeys) Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error {
	own := builtInOptions(o)
	return own.Seat.Help(stream, k.Keys, sp, witness, own)
}

// PeakBytes is 0, because room for the variant's largest proof is made whenever a key is loaded.
func (familyKeys) PeakBytes([]byte, int) int64 { return 0 }

// builtInOptions converts the options for a family or an aggregate, and takes the group's seat.
func builtInOptions(o engine.Options) proving.Options {
	own := proving.Options{
		Device: o.Device, Accelerator: o.Accelerator, Plan: o.Plan, Frugal: o.Frugal,
		MemoryLimit: o.MemoryLimit, KeepMemory: o.KeepMemory, Begin: o.Begin,
	}
	g := o.Group
	if g == nil {
		return own
	}
	seat, ok := g.Seat.Held.(*proving.Seat)
	if !ok {
		g.Seat.Release()
		seat = new(proving.Seat)
		g.Seat.Held = seat
	}
	driver.SeatOf(seat).Listener = g.Listener
	own.Seat = seat
	own.Shares = g.Shares
	own.Relay = g.Relay
	own.Clock = g.Clock
	own.HelpersHaveWitness = true
	for _, stream := range g.Helpers {
		own.Helpers = append(own.Helpers, proving.NewHelper(stream))
	}
	return own
}
