package family

import (
	"io"

	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/split"
)

// Serve helps with the proofs under these keys that the other end of a stream coordinates, until that end has gone. Each
// invitation contains the witness.
func Serve(stream io.ReadWriteCloser, k *Keys, chainID uint64, dev *device.CPU) error {
	if err := checkKeys(k); err != nil {
		return err
	}
	link := &split.Link{Stream: stream}
	g := &driver.Group{State: new(driver.SplitState), Invitation: split.Invitation{Fingerprint: k.VK.Fingerprint(), ChainID: chainID}}
	for {
		in, err := g.Accept(link, circuit.MaxWitnessBytes, nil)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		err = loadState(g, in, k, dev)
		if err == nil {
			err = g.State.Serve(link, nil, nil)
		} else if split.Decline(link) == nil {
			err = nil // The coordinator reports what is wrong.
		}
		g.State.Release()
		if err != nil {
			return err
		}
	}
}

// loadState expands the witness of an invitation into the group's participant state.
func loadState(g *driver.Group, in *split.Invitation, k *Keys, dev *device.CPU) error {
	p, err := Prepare(dev.For, k.VK.Family, in.Witness, nil)
	if err != nil {
		return err
	}
	order, err := NewOrder(k, p, in.ChainID)
	if err != nil {
		return err
	}
	order.Group = g
	o := engine.Options{Device: dev, Plan: in.Plan}
	return order.forEngine(o).LoadState(o)
}
