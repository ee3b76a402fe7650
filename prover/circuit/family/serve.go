package family

import (
	"io"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/split"
)

// Serve helps with the proofs under these keys that the other end of a stream coordinates, until that end has gone, and
// closes the stream. The other end calls Prepared.Prove, so each invitation contains the witness.
func Serve(stream io.ReadWriteCloser, k *Keys, chainID uint64, dev *device.CPU) error {
	defer stream.Close()
	link := &split.Link{Stream: stream}
	want := &split.Invitation{Fingerprint: k.VK.Fingerprint(), ChainID: chainID}
	g := &engine.Group{State: new(engine.StateHolder)}
	state := engine.SplitStateIn(g.State)
	for {
		in, err := state.AcceptFor(want, link, circuit.MaxWitnessBytes, nil)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		err = loadState(g, in, k, dev)
		if err == nil {
			err = state.Serve(link, nil, nil)
		} else if split.Decline(link) == nil {
			err = nil // The coordinator reports what is wrong.
		}
		state.Release()
		if err != nil {
			return err
		}
	}
}

// loadState expands the witness of an invitation into the group's participant state.
func loadState(g *engine.Group, in *split.Invitation, k *Keys, dev *device.CPU) error {
	p, err := PrepareOn(dev.For, k.VK.Family, in.Witness)
	if err != nil {
		return err
	}
	p, err = p.For(k.VK)
	if err != nil {
		return err
	}
	o := engine.Options{Device: dev, Plan: in.Plan, Group: g}
	return p.job(k, in.ChainID, o).LoadState(o)
}
