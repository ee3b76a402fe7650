package proving

import (
	"cmp"
	"io"

	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/spec"
	"rpp-node/prover/split"
	"rpp-node/prover/stark"
)

// Help takes part in the proof of a spec, which the other end of a stream conducts with
// Options.HelpersHaveWitness and the same plan. Of the options it reads those about devices, plan,
// relay, clock and memory.
func (s *Seat) Help(stream io.ReadWriteCloser, k *Keys, sp *spec.Spec, witness []byte, o Options) error {
	if err := cmp.Or(required.NonNil("seat", s), required.NonNil("stream", stream)); err != nil {
		return err
	}
	how := o.forEngine()
	p, err := prepareFor(k, sp, witness, how.Device)
	if err != nil {
		return err
	}
	group := engine.TakeSeat(how.Group, sp) // A device's group has its own seat.
	if group == nil {
		group = s.group(sp.Fingerprint, sp.ChainID, &o)
	}
	order := familyOrder{keys: k, witness: p, group: group}
	return order.help(stream, how)
}

// Help takes part in the proofs under these keys that the other end of a stream conducts, until it
// has gone, and closes the stream.
func Help(stream io.ReadWriteCloser, k *Keys, chainID uint64, dev *device.CPU) error {
	if err := required.NonNil("stream", stream); err != nil {
		return err
	}
	defer stream.Close()
	if err := k.check(); err != nil {
		return err
	}
	link, g := &split.Link{Stream: stream}, new(Seat).group(k.VK.Fingerprint(), chainID, &Options{})
	for {
		in, err := g.Accept(link, circuit.MaxWitnessBytes, nil)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		p, err := PrepareOn(dev, k.VK.Family, in.Witness)
		if err == nil {
			p, err = p.For(k.VK)
		}
		if err == nil {
			order := familyOrder{keys: k, witness: p, group: g}
			_, err = order.job(engine.Options{Device: dev}).TakeSeat(stark.Options{Device: dev, Plan: in.Plan})
		}
		if err == nil {
			err = g.Seat.Serve(link, nil, nil)
		} else if split.Decline(link) == nil {
			err = nil // the conductor says what is wrong
		}
		if g.Seat.Release(); err != nil {
			return err
		}
	}
}
