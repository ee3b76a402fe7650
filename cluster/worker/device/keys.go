package device

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"unsafe"

	"github.com/zeebo/blake3"

	"rpp-node/prover/custom"
	"rpp-node/prover/decode"
	"rpp-node/prover/driver"
	"rpp-node/prover/key"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/memory"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

type loadedKey struct {
	fingerprint key.Digest
	chainID     uint64
	bytes       int64 // that it takes in memory, about; see size
	peak        int64 // of the largest proof with it; read only if the memory has a bound; 0 for a registered circuit
	keys        prover
}

func (k loadedKey) name() HeldKey { return HeldKey{ChainID: k.chainID, Fingerprint: k.fingerprint} }

// size is about the memory of the key. That of a registered circuit can change with each proof.
func (k loadedKey) size() int64 {
	if circuit, ok := k.keys.(circuitKey); ok {
		return circuit.Bytes()
	}
	return k.bytes
}

// large reports whether the key got its values in a memory file or through a pipe. It may take minutes to build such a key again.
func (k loadedKey) large() bool {
	circuit, ok := k.keys.(circuitKey)
	return ok && (circuit.values != nil || circuit.streamed)
}

// shrink frees what is cheap to compute again, and reports whether the key has become smaller.
func (k loadedKey) shrink() bool {
	before := k.size()
	circuit, _ := k.keys.(circuitKey)
	if cache, ok := circuit.JobKey.(interface{ Shrink() }); ok {
		cache.Shrink()
	}
	return k.size() < before
}

func sizeOf(keys []loadedKey) (total int64) {
	for _, k := range keys {
		total += k.size()
	}
	return total
}

// key finds a loaded key and marks it as the most recently used.
func (s *server) key(sp *spec.Spec) (prover, error) {
	want := KeyOf(sp)
	for i, k := range s.keys {
		if k.fingerprint == want.Fingerprint && k.chainID == want.ChainID {
			s.keys = append(slices.Delete(s.keys, i, i+1), k)
			return k.keys, nil
		}
	}
	return nil, fmt.Errorf("%w: %x on chain %d", errNoKey, want.Fingerprint, want.ChainID)
}

// load reads a key and makes room for it, unless it is a spare one that has none.
func (s *server) load(l *Load) error {
	if l.Family == spec.Aggregate {
		return s.loadProgram(l)
	}
	k, err := s.decodeKey(l)
	if err != nil {
		return s.write(failure(0, Usage{}, fmt.Errorf("%w: %w", errNoKey, err)))
	}
	return s.keep(k, l)
}

// loadCircuit makes the key of a registered circuit. If the circuit has none, the answer fails the
// job that waits for it.
func (s *server) loadCircuit(l *LoadCircuit) error {
	if l.Mapped && l.Key.Traits().Streamed {
		return s.loadStreamed(l)
	}
	var k circuitKey
	if l.Mapped {
		file, err := s.mapFile()
		if err != nil {
			return err
		}
		k.values = file
		l.Values = file.bytes
	}
	s.dropKey(HeldKey{Fingerprint: l.Fingerprint})
	var err error
	if !l.Mapped && l.Key.ReadsInPlace() {
		k.buffer, l.Values, err = offHeap(l.Values)
	}
	if err == nil {
		k.JobKey, err = s.circuitKey(l, driver.KeyValues{Bytes: l.Values})
	}
	if err != nil {
		k.releaseValues()
		return s.write(failure(0, Usage{}, err))
	}
	return s.keep(loadedKey{fingerprint: l.Fingerprint, keys: k}, &Load{})
}

// dropKey frees a key that another key of the same circuit is about to replace. A plan has no memory for both.
func (s *server) dropKey(name HeldKey) {
	if at := slices.IndexFunc(s.keys, func(k loadedKey) bool { return k.name() == name }); at >= 0 {
		s.evict(at)
		_ = s.write(&Evicted{Keys: []HeldKey{name}}) // A broken pipe shows when the answer is written.
	}
}

// offHeap copies values to an aligned buffer outside the Go heap, where the memory model expects the values that a key
// reads in place. The caller gives the buffer to memory.Put.
func offHeap(values []byte) (buffer []uint32, copied []byte, err error) {
	defer memory.Catch(&err)
	buffer = memory.Get(len(values)/4 + 1)
	copied = unsafe.Slice((*byte)(unsafe.Pointer(&buffer[0])), len(values))
	copy(copied, values)
	return buffer, copied, nil
}

func (s *server) circuitKey(l *LoadCircuit, values driver.KeyValues) (custom.JobKey, error) {
	if d := blake3.Sum256(l.Body); d != l.Fingerprint {
		return nil, fmt.Errorf("%w: got circuit %x, but requested %x", errNoKey, d, l.Fingerprint)
	}
	s.advanceKey(0, 0)
	defer s.keyProgress.Store(nil)
	return decode.JobKey(l.Body, values, l.Key, s.circuitCPU(), s.admitKey, s.advanceKey)
}

// advanceKey records that the key at hand has advanced. The next pulse reports it.
func (s *server) advanceKey(done, begun float64) {
	s.steps.Add(1)
	s.keyProgress.Store(&KeyProgress{Done: uint32(done * 1e6), Begun: uint32(begun * 1e6)})
}

// admitKey makes room for a key that the device computes, or refuses it if its work cannot fit the memory limit.
func (s *server) admitKey(need int64) error {
	err := cmp.Or(s.stop(), proving.CheckMemory(need, s.o.MemoryLimit))
	if err == nil && s.o.MemoryLimit > 0 {
		s.freeMemory(need, 0)
		debug.FreeOSMemory() // An evicted key may lie in the Go heap.
		if mapped, _ := memory.Mapped(); mapped > s.o.MemoryLimit-need {
			memory.Trim()
		}
	}
	return err
}

// freeMemory shrinks and then evicts keys until work that needs so many bytes fits the memory limit beside those that
// are left. The last inUse keys are part of the work, and stay.
func (s *server) freeMemory(need int64, inUse int) {
	var evicted []HeldKey
	for len(s.keys) > inUse {
		others := s.keys[:len(s.keys)-inUse]
		if need+sizeOf(others) <= s.o.MemoryLimit {
			break
		}
		if !slices.ContainsFunc(others, loadedKey.shrink) {
			evicted = append(evicted, s.keys[0].name())
			s.evict(0)
		}
	}
	if len(evicted) > 0 {
		_ = s.write(&Evicted{Keys: evicted}) // A broken pipe shows when the answer is written.
	}
}

// freeMemoryForMode is freeMemory for a whole proof that has no memory to spare in normal mode. The choice of the mode ignores
// the other keys, so they never make a proof frugal.
func (s *server) freeMemoryForMode(m driver.Mode, peakBytes int64) {
	need := s.o.MemoryLimit
	if spare := need - peakBytes; m.Frugal && spare > 0 {
		need = peakBytes + spare/4 // The keys that stay let the Go heap gather more garbage.
	}
	s.freeMemory(need, 1)
}

func (s *server) evict(index int) {
	s.keys[index].keys.Release()
	s.keys = slices.Delete(s.keys, index, index+1)
}

// keep adds a key, evicts those that no longer fit, and tells the worker which ones are held.
func (s *server) keep(k loadedKey, how *Load) error {
	s.keys = slices.DeleteFunc(s.keys, func(old loadedKey) bool {
		same := old.fingerprint == k.fingerprint && old.chainID == k.chainID
		if same {
			old.keys.Release()
		}
		return same
	})
	if how.Spare {
		s.insertSpare(k, how.Displace)
	} else {
		s.keys = append(s.keys, k)
	}
	for !s.fitBudget(s.keys) {
		oldest := s.budgeted(s.keys)[0].name()
		s.evict(slices.IndexFunc(s.keys, func(k loadedKey) bool { return k.name() == oldest }))
	}
	for !s.fitMemory(s.keys) {
		if !slices.ContainsFunc(s.keys, loadedKey.shrink) {
			s.evict(0)
		}
	}
	h := &Held{}
	for _, k := range s.keys {
		h.Keys = append(h.Keys, k.name())
	}
	return s.write(h)
}

// insertSpare adds a key that no task waits for, if it fits beside the keys that must stay. The keys that it may
// displace become the oldest, and it follows them. If it does not fit, no key is evicted.
func (s *server) insertSpare(k loadedKey, displace []HeldKey) {
	var oldest []loadedKey
	staying := []loadedKey{k}
	for _, old := range s.keys {
		if slices.Contains(displace, old.name()) {
			oldest = append(oldest, old)
		} else {
			staying = append(staying, old)
		}
	}
	if !s.fitBudget(staying) || !s.fitMemory(staying) {
		k.keys.Release()
		return
	}
	s.keys = append(oldest, staying...)
}

// maxLargeKeys is the number of large keys that stay until a job needs their memory. Without a memory limit, only one does.
const maxLargeKeys = 4

// budgeted returns the keys that count against Options.KeyBytes, which are all but the latest large keys.
func (s *server) budgeted(keys []loadedKey) []loadedKey {
	exempt := 1
	if s.o.MemoryLimit > 0 {
		exempt = maxLargeKeys
	}
	counted := slices.Clone(keys)
	for i, k := range slices.Backward(keys) {
		if exempt > 0 && k.large() {
			exempt--
			counted = slices.Delete(counted, i, i+1)
		}
	}
	return counted
}

// fitBudget reports whether the keys that are not in use stay within their budget, whichever key is in use.
// A single key always does, or no proof would be made.
func (s *server) fitBudget(keys []loadedKey) bool {
	counted := s.budgeted(keys)
	total := sizeOf(counted)
	return len(keys) <= MaxKeys && !slices.ContainsFunc(counted, func(k loadedKey) bool { return total-k.size() > s.o.keyBytes() })
}

// fitMemory reports whether the other keys fit the memory limit beside each key and its largest proof.
func (s *server) fitMemory(keys []loadedKey) bool {
	total := sizeOf(keys)
	return s.o.MemoryLimit <= 0 || !slices.ContainsFunc(keys, func(k loadedKey) bool { return total-k.size() > max(s.o.MemoryLimit-k.peak, 0) })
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
	k := loadedKey{l.Fingerprint, l.ChainID, keyProgramBytes + keyFactor*int64(len(l.Blob)), 0, familyKeys{&proving.Keys{VK: vk, PK: pk}}}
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
