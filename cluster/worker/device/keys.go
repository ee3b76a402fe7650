package device

import (
	"fmt"
	"slices"

	"rpp-node/prover/key"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

type loadedKey struct {
	fingerprint key.Digest
	chainID     uint64
	bytes       int64 // that it takes in memory, about
	peak        int64 // of the largest proof with it; 0 if the memory has no bound
	keys        *proving.Keys
}

// key finds a loaded key and marks it as the most recently used.
func (s *server) key(sp *spec.Spec) (*proving.Keys, error) {
	for i, k := range s.keys {
		if k.fingerprint == sp.Fingerprint && k.chainID == sp.ChainID {
			s.keys = append(slices.Delete(s.keys, i, i+1), k)
			return k.keys, nil
		}
	}
	return nil, fmt.Errorf("%w: %x on chain %d", errNoKey, sp.Fingerprint, sp.ChainID)
}

// load reads a key and makes room for it, unless it is a spare one that has none.
func (s *server) load(l *Load) error {
	k, err := s.decodeKey(l)
	if err != nil {
		return s.write(failure(0, Usage{}, fmt.Errorf("%w: %w", errNoKey, err)))
	}
	s.keys = slices.DeleteFunc(s.keys, func(old loadedKey) bool {
		same := old.fingerprint == k.fingerprint && old.chainID == k.chainID
		if same {
			old.keys.Release()
		}
		return same
	})
	if l.Spare { // it goes first when room is needed
		s.keys = slices.Insert(s.keys, 0, k)
	} else {
		s.keys = append(s.keys, k)
	}
	for !s.fit() {
		s.keys[0].keys.Release()
		s.keys = slices.Delete(s.keys, 0, 1)
	}
	h := &Held{}
	for _, k := range s.keys {
		h.Keys = append(h.Keys, HeldKey{ChainID: k.chainID, Fingerprint: k.fingerprint})
	}
	return s.write(h)
}

// fit says whether there is room for all keys: whichever is in use, beside it and its largest
// proof. One alone always has it, or no proof would be made.
func (s *server) fit() bool {
	var total int64
	for _, k := range s.keys {
		total += k.bytes
	}
	for _, k := range s.keys {
		others := total - k.bytes
		if others > s.o.keyBytes() || s.o.MemoryLimit > 0 && others > max(s.o.MemoryLimit-k.peak, 0) {
			return false
		}
	}
	return len(s.keys) <= MaxKeys
}

// keyBytes bounds what keys that are not in use may take.
func (o Options) keyBytes() int64 {
	if o.KeyBytes == 0 {
		return KeptKeyBytes
	}
	return o.KeyBytes
}

// What a key takes in memory: its columns and the tree over them, by the bytes of its encoding,
// and the circuit's programs.
const (
	keyFactor       = 4
	keyProgramBytes = 2 << 20
)

// decodeKey reads a key for the circuit, in the version, that it is of.
func (s *server) decodeKey(l *Load) (loadedKey, error) {
	vk, pk, err := derive.Open(l.Blob, l.ChainID, s.cpu)
	if err != nil {
		return loadedKey{}, err
	}
	if fp := vk.Fingerprint(); fp != l.Fingerprint || vk.Family != l.Family || vk.Variant != l.Variant {
		pk.Release()
		return loadedKey{}, fmt.Errorf("got key %s of %s/%s, but requested %x of %.64q/%.64q", fp, vk.Family, vk.Variant, l.Fingerprint, l.Family, l.Variant)
	}
	k := loadedKey{l.Fingerprint, l.ChainID, keyProgramBytes + keyFactor*int64(len(l.Blob)), 0, &proving.Keys{VK: vk, PK: pk}}
	if s.o.MemoryLimit > 0 {
		cost, err := s.costs.Cost(&spec.Spec{Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String()}, s.cpu.Workers())
		if err != nil {
			pk.Release()
			return loadedKey{}, err
		}
		k.peak = cost.PeakBytes
	}
	pk.Programs.Compile()
	return k, nil
}
