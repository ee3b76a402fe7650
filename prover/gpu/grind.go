package gpu

import (
	"rpp-node/prover/challenger"
	"rpp-node/prover/system"
)

// Solve is challenger.Puzzle.Solve on the device, for a system's transcript.
func (d *Device) Solve(p challenger.Puzzle, s *system.System, bits int, from, to uint32) (uint32, error) {
	words, at, err := p.State(s.Hash, s.Ext.Base)
	if err != nil {
		return 0, err
	}
	best, state := d.upload([]uint32{to}), d.upload(words)
	defer d.free(best, state)
	d.launch(d.hashing(s), "grind", int(to-from), 1, best, state, at, int(from), 1<<bits-1)
	nonce := uint32(d.download(best, 0, 1)[0])
	return nonce, d.err
}
