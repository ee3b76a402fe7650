package capability

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Needs returns the features of a system.
func Needs(s *system.System) Set {
	if s.Custom == nil {
		return 0
	}
	needs := map[merkle.Kind]Set{
		merkle.Poseidon2: Poseidon2, merkle.Keccak: Keccak, merkle.Poseidon2W16: Poseidon2W16, merkle.KeccakBytes: KeccakBytes,
		merkle.SHA256: SHA256, merkle.BLAKE3: BLAKE3,
	}[s.Hash]
	add := func(feature Set, has bool) {
		if has {
			needs |= feature
		}
	}
	add(SHA256, s.Custom.Challenger == challenger.SHA256)
	add(BLAKE3, s.Custom.Challenger == challenger.BLAKE3)
	add(OwnConstants, s.Custom.Permutations != nil)
	needs |= OfFormat(uint8(s.Custom.Format))
	add(Hiding, s.Hides())
	add(Hiding07, s.Hides() && formats.Of(s.Custom.Format).HidingNeedsCapability)
	for _, salt := range []int{s.Hiding().Salt, s.Hiding().FoldSalt} {
		add(OtherSalts, salt != 0 && (salt < system.MinSalt || salt > system.MaxSalt))
	}
	add(Degree8, s.Ext.D == 8)
	add(Goldilocks, field.WordBytes == 8)
	add(Oversize, s.FRI.LogBlowup == 0 || s.FRI.NumQueries > MaxQueries || s.FRI.MaxLogArity > MaxLogArity || mostColumns(s) > MaxColumns)
	for i := range s.Circuit.Tables {
		periodic := s.Circuit.Tables[i].Periodic
		add(Periodic, periodic > 0)
		add(WideQuotient, s.LogExtension(i) > s.LogCosets())
		add(Oversize, periodic > MaxColumns || Operations(s, i) > MaxOperations)
	}
	return needs
}

// mostColumns counts the columns of the widest commitment.
func mostColumns(s *system.System) (most int) {
	for _, r := range s.Rounds(make([]int, len(s.Circuit.Tables))) { // the heights do not change the widths
		columns := 0
		for _, m := range r.Mats {
			columns += m.Width + s.Hiding().Salt
		}
		most = max(most, columns)
	}
	return most
}
