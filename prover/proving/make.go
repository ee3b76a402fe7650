package proving

import (
	"io"

	"rpp-node/prover/device"
	"rpp-node/prover/engine"
	"rpp-node/prover/family"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/proving/options"
	"rpp-node/prover/spec"
)

// Keys are a variant's two keys, VK and PK. PK is for the chain of the proofs to make.
type Keys = family.Keys

// Made is a finished proof.
type Made = engine.Made

// Make proves what a spec asks for, from the witness that it names. It chooses frugal mode if only that fits
// Options.MemoryLimit.
func Make(k *Keys, s *spec.Spec, witness []byte, o Options) (*Made, error) {
	order, err := family.OrderOf(k, s, witness, o.Device)
	if err != nil {
		return nil, err
	}
	return makeOrder(order, s.Fingerprint, s.ChainID, &o)
}

// Prove is Make for the witness on a chain, whatever its public values are.
func (p *Prepared) Prove(k *Keys, chainID uint64, o Options) (*Made, error) {
	order, err := family.NewOrder(k, p.inner(), chainID)
	if err != nil {
		return nil, err
	}
	return makeOrder(order, k.VK.Fingerprint(), chainID, &o)
}

func makeOrder(order *family.Order, fingerprint [32]byte, chainID uint64, o *Options) (*Made, error) {
	group, release := options.Group(o, fingerprint, chainID)
	defer release()
	if group != nil && !o.HelpersHaveWitness {
		group.Invitation.Witness = order.Witness()
	}
	order.Group, order.Floor, order.Checked = group, o.Floor, o.Checked
	return order.Make(options.ForEngine(o))
}

// Help takes part in the proofs under these keys that the other end of a stream coordinates, until it
// has gone, and closes the stream.
func Help(stream io.ReadWriteCloser, k *Keys, chainID uint64, dev *device.CPU) error {
	if err := required.NonNil("stream", stream); err != nil {
		return err
	}
	defer stream.Close()
	return family.Serve(stream, k, chainID, dev)
}
