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
	peakBytes   int64 // of the largest proof with it; read only if the memory has a bound; 0 for a registered circuit
	prover      prover
}

func (k loadedKey) id() KeyID { return KeyID{ChainID: k.chainID, Fingerprint: k.fingerprint} }

// sizeBytes is about the memory of the key. That of a registered circuit can change with each proof.
func (k loadedKey) sizeBytes() int64 {
	if circuit, ok := k.prover.(circuitKey); ok {
		return circuit.Bytes()
	}
	return k.bytes
}

// isLarge reports whether the key got its values in a memory file or through a pipe. It may take minutes to build such a key again.
func (k loadedKey) isLarge() bool {
	circuit, ok := k.prover.(circuitKey)
	return ok && (circuit.values != nil || circuit.streamed)
}

// shrink frees what is cheap to compute again, and reports whether the key has become smaller.
func (k loadedKey) shrink() bool {
	before := k.sizeBytes()
	circuit, _ := k.prover.(circuitKey)
	if cache, ok := circuit.JobKey.(interface{ Shrink() }); ok {
		cache.Shrink()
	}
	return k.sizeBytes() < before
}

func totalKeyBytes(keys []loadedKey) (total int64) {
	for _, k := range keys {
		total += k.sizeBytes()
	}
	return total
}

// lookUpKey finds a loaded key and marks it as the most recently used.
func (s *server) lookUpKey(sp *spec.Spec) (prover, error) {
	want := KeyIDOf(sp)
	for i, k := range s.keys {
		if k.fingerprint == want.Fingerprint && k.chainID == want.ChainID {
			s.keys = append(slices.Delete(s.keys, i, i+1), k)
			return k.prover, nil
		}
	}
	return nil, fmt.Errorf("%w: %x on chain %d", errNoKey, want.Fingerprint, want.ChainID)
}

// loadKey reads a key and makes room for it, unless it is a spare one that has none.
func (s *server) loadKey(l *Load) error {
	if l.Family == spec.Aggregate {
		return s.loadProgram(l)
	}
	k, err := s.decodeKey(l)
	if err != nil {
		return s.write(failureMessage(0, Usage{}, fmt.Errorf("%w: %w", errNoKey, err)))
	}
	return s.addKey(k, l)
}

// loadCircuit makes the key of a registered circuit. If the circuit has none, the answer fails the
// job that waits for it.
func (s *server) loadCircuit(l *LoadCircuit) error {
	if l.ValuesInFile && l.KeyKind.Traits().Streamed {
		return s.loadStreamed(l)
	}
	var k circuitKey
	if l.ValuesInFile {
		file, err := s.mapFile()
		if err != nil {
			return err
		}
		k.values = file
		l.Values = file.bytes
	}
	s.dropKey(KeyID{Fingerprint: l.Fingerprint})
	var err error
	if !l.ValuesInFile && l.KeyKind.ReadsInPlace() {
		k.buffer, l.Values, err = copyOffHeap(l.Values)
	}
	if err == nil {
		k.JobKey, err = s.buildCircuitKey(l, driver.KeyValues{Bytes: l.Values})
	}
	if err != nil {
		k.releaseValues()
		return s.write(failureMessage(0, Usage{}, err))
	}
	return s.addKey(loadedKey{fingerprint: l.Fingerprint, prover: k}, &Load{})
}

// dropKey frees a key that another key of the same circuit is about to replace. A plan has no memory for both.
func (s *server) dropKey(id KeyID) {
	if at := slices.IndexFunc(s.keys, func(k loadedKey) bool { return k.id() == id }); at >= 0 {
		s.evict(at)
		_ = s.write(&Evicted{Keys: []KeyID{id}}) // A broken pipe shows when the answer is written.
	}
}

// copyOffHeap copies values to an aligned buffer outside the Go heap, where the memory model expects the values that a key
// reads in place. The caller gives the buffer to memory.Put.
func copyOffHeap(values []byte) (buffer []uint32, copied []byte, err error) {
	defer memory.Catch(&err)
	buffer = memory.Get(len(values)/4 + 1)
	copied = unsafe.Slice((*byte)(unsafe.Pointer(&buffer[0])), len(values))
	copy(copied, values)
	return buffer, copied, nil
}

func (s *server) buildCircuitKey(l *LoadCircuit, values driver.KeyValues) (custom.JobKey, error) {
	if d := blake3.Sum256(l.Body); d != l.Fingerprint {
		return nil, fmt.Errorf("%w: got circuit %x, but requested %x", errNoKey, d, l.Fingerprint)
	}
	s.recordKeyProgress(0, 0)
	defer s.keyProgress.Store(nil)
	return decode.JobKey(l.Body, values, l.KeyKind, s.circuitCPU(), s.reserveKeyMemory, s.recordKeyProgress)
}

// recordKeyProgress records that the key at hand has advanced. The next pulse reports it.
func (s *server) recordKeyProgress(done, begun float64) {
	s.stepCount.Add(1)
	s.keyProgress.Store(&KeyProgress{Done: uint32(done * 1e6), Begun: uint32(begun * 1e6)})
}

// reserveKeyMemory makes room for a key that the device computes, or refuses it if its work cannot fit the memory limit.
func (s *server) reserveKeyMemory(needBytes int64) error {
	err := cmp.Or(s.checkCancelled(), proving.CheckMemory(needBytes, s.o.MemoryLimit))
	if err == nil && s.o.MemoryLimit > 0 {
		s.freeMemory(needBytes, 0)
		debug.FreeOSMemory() // An evicted key may lie in the Go heap.
		if mapped, _ := memory.Mapped(); mapped > s.o.MemoryLimit-needBytes {
			memory.Trim()
		}
	}
	return err
}

// freeMemory shrinks and then evicts keys until work that needs so many bytes fits the memory limit beside those that
// are left. The last inUse keys are part of the work, and stay.
func (s *server) freeMemory(needBytes int64, inUse int) {
	var evicted []KeyID
	for len(s.keys) > inUse {
		others := s.keys[:len(s.keys)-inUse]
		if needBytes+totalKeyBytes(others) <= s.o.MemoryLimit {
			break
		}
		if !slices.ContainsFunc(others, loadedKey.shrink) {
			evicted = append(evicted, s.keys[0].id())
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
	needBytes := s.o.MemoryLimit
	if headroom := needBytes - peakBytes; m.Frugal && headroom > 0 {
		needBytes = peakBytes + headroom/4 // The keys that stay let the Go heap gather more garbage.
	}
	s.freeMemory(needBytes, 1)
}

func (s *server) evict(index int) {
	s.keys[index].prover.Release()
	s.keys = slices.Delete(s.keys, index, index+1)
}

// addKey adds a key, evicts those that no longer fit, and tells the worker which ones are held.
func (s *server) addKey(k loadedKey, request *Load) error {
	s.keys = slices.DeleteFunc(s.keys, func(old loadedKey) bool {
		same := old.fingerprint == k.fingerprint && old.chainID == k.chainID
		if same {
			old.prover.Release()
		}
		return same
	})
	if request.IsPreload {
		s.insertPreloaded(k, request.Evictable)
	} else {
		s.keys = append(s.keys, k)
	}
	for !s.fitsKeyBudget(s.keys) {
		oldest := s.budgetedKeys(s.keys)[0].id()
		s.evict(slices.IndexFunc(s.keys, func(k loadedKey) bool { return k.id() == oldest }))
	}
	for !s.fitsMemoryLimit(s.keys) {
		if !slices.ContainsFunc(s.keys, loadedKey.shrink) {
			s.evict(0)
		}
	}
	h := &Held{}
	for _, k := range s.keys {
		h.Keys = append(h.Keys, k.id())
	}
	return s.write(h)
}

// insertPreloaded adds a key that no task waits for, if it fits beside the keys that must stay. The keys that it may
// displace become the oldest, and it follows them. If it does not fit, no key is evicted.
func (s *server) insertPreloaded(k loadedKey, evictable []KeyID) {
	var oldest []loadedKey
	staying := []loadedKey{k}
	for _, old := range s.keys {
		if slices.Contains(evictable, old.id()) {
			oldest = append(oldest, old)
		} else {
			staying = append(staying, old)
		}
	}
	if !s.fitsKeyBudget(staying) || !s.fitsMemoryLimit(staying) {
		k.prover.Release()
		return
	}
	s.keys = append(oldest, staying...)
}

// maxLargeKeys is the number of large keys that stay until a job needs their memory. Without a memory limit, only one does.
const maxLargeKeys = 4

// budgetedKeys returns the keys that count against Options.KeyCacheBytes, which are all but the latest large keys.
func (s *server) budgetedKeys(keys []loadedKey) []loadedKey {
	exempt := 1
	if s.o.MemoryLimit > 0 {
		exempt = maxLargeKeys
	}
	counted := slices.Clone(keys)
	for i, k := range slices.Backward(keys) {
		if exempt > 0 && k.isLarge() {
			exempt--
			counted = slices.Delete(counted, i, i+1)
		}
	}
	return counted
}

// fitsKeyBudget reports whether the keys that are not in use stay within their budget, whichever key is in use.
// A single key always does, or no proof would be made.
func (s *server) fitsKeyBudget(keys []loadedKey) bool {
	counted := s.budgetedKeys(keys)
	total := totalKeyBytes(counted)
	return len(keys) <= MaxKeys && !slices.ContainsFunc(counted, func(k loadedKey) bool { return total-k.sizeBytes() > s.o.keyCacheLimit() })
}

// fitsMemoryLimit reports whether the other keys fit the memory limit beside each key and its largest proof.
func (s *server) fitsMemoryLimit(keys []loadedKey) bool {
	total := totalKeyBytes(keys)
	return s.o.MemoryLimit <= 0 || !slices.ContainsFunc(keys, func(k loadedKey) bool { return total-k.sizeBytes() > max(s.o.MemoryLimit-k.peakBytes, 0) })
}

// keyCacheLimit bounds what keys that are not in use may take.
func (o Options) keyCacheLimit() int64 {
	if o.KeyCacheBytes == 0 {
		return DefaultKeyCacheBytes
	}
	return o.KeyCacheBytes
}

// What a key takes in memory: its columns and the tree over them, by the bytes of its encoding,
// and the circuit's programs.
const (
	keyExpansionFactor = 4
	keyProgramBytes    = 2 << 20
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
	k := loadedKey{l.Fingerprint, l.ChainID, keyProgramBytes + keyExpansionFactor*int64(len(l.Blob)), 0, familyKeys{&proving.Keys{VK: vk, PK: pk}}}
	if s.o.MemoryLimit > 0 {
		cost, err := s.predictor.Cost(&spec.Spec{Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String()}, s.cpu.Workers())
		if err != nil {
			pk.Release()
			return loadedKey{}, err
		}
		k.peakBytes = cost.PeakBytes
	}
	pk.Programs.Compile()
	return k, nil
}
