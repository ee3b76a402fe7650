package uptime

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/uptime/internal/scene"
	"rpp-node/prover/circuit/witness"
)

// sampleDomain starts the input of the XOF that samples are read from.
const sampleDomain = "rpp-sample-uptime-1"

// Sample makes a witness of size heartbeats from a seed: one validator's, or several
// validators' when one window does not hold them. Equal arguments give equal witnesses.
func Sample(size int, seed uint64) (*Witness, error) {
	v, err := VariantFor(size)
	if err != nil {
		return nil, err
	}
	return v.Sample(size, seed)
}

// VariantFor is the smallest variant that takes so many heartbeats: of one validator, or of a
// batch as chains have them.
func VariantFor(size int) (Variant, error) {
	for _, v := range variants {
		if (v.Windows == 1 || v.Heartbeats > 3) && size <= v.Windows*v.Heartbeats {
			return v, nil
		}
	}
	return Variant{}, fmt.Errorf("%w: size: %d heartbeats, but the largest variant supports %d", ErrVariant, size, variants[len(variants)-1].capacity())
}

func (v Variant) capacity() int { return v.Windows * v.Heartbeats }

// Sample makes a witness of v with about size heartbeats: with as few windows as hold them,
// all of the same headers. The last header follows a full hour.
func (v Variant) Sample(size int, seed uint64) (*Witness, error) { return v.SampleOn(size, seed, nil) }

// SampleOn is Sample on a chain; without one, the seed decides.
func (v Variant) SampleOn(size int, seed uint64, chain *uint64) (*Witness, error) {
	all, err := v.SampleChain(size, 1, seed, chain)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// SampleChain makes so many witnesses, of which each goes on where the one before ends.
func (v Variant) SampleChain(size, count int, seed uint64, chain *uint64) (all []*Witness, err error) {
	if size < 1 || size > v.capacity() {
		return nil, fmt.Errorf("%w: size: %d heartbeats, but %s supports 1 to %d", ErrVariant, size, v.Name, v.capacity())
	}
	windows := (size + v.Heartbeats - 1) / v.Heartbeats
	headers := size / windows
	s := witness.NewStream(sampleDomain, v.Name, size, seed)
	draw := func(from, to uint64) uint64 { return from + s.Uint64()%(to-from+1) }
	scenario := &scene.Scenario{
		Chain: witness.Chain(chain, s.Uint64()),
		Epoch: uint32(draw(0, EpochLimit/20)), // some nine years of 5 s slots
		Slot:  uint16(draw(0, uint64(validator.SlotsPerEpoch-headers))),
		Times: make([]header.Time, headers),
	}
	// Gaps of a few minutes, backwards from just after a full hour.
	at := header.Time(draw(56*365*24, 65*365*24) * header.Hour)
	at += header.Time(draw(0, 239))
	for i := range headers {
		scenario.Times[headers-1-i] = at
		at -= header.Time(draw(240, timetoke.GapMax/2))
	}
	for range windows * count {
		scenario.Windows = append(scenario.Windows, scene.Window{
			Proven:  at - header.Time(draw(0, timetoke.GapMax/2)),
			Balance: uint32(draw(0, timetoke.Cap)),
		})
	}
	made, err := scene.New(scenario, s)
	if err != nil {
		return nil, err
	}
	in := made.Input
	for own := range slices.Chunk(in.Windows, windows) {
		root := tree.RootOf(uint64(own[0].Place), own[0].Record.Leaf(), own[0].Path[:])
		all = append(all, &Witness{Variant: v.Name, Chain: in.Chain, Epoch: in.Epoch, Accumulator: in.Accumulator, Timetoke: root, Windows: own})
	}
	return all, nil
}
