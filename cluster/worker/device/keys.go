package device

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"unsafe"

	"github.com/zeebo/blake3"

	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/key"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

// A proving key is expensive to build, so the device process caches keys between tasks, in server.keys, from least to
// most recently used. The worker sends a key before a task that needs it. Held and Evicted messages tell the worker
// what the cache contains. There are three sources of keys:
//
//	built-in circuit (a family)            decodeKey decodes the key from the request
//	program that verifies other proofs     loadProgram builds it (aggregate.go)
//	registered circuit (a user's circuit)  loadCircuit computes it from the definition and the preprocessed values
//
// Cached keys take memory that a proof could use, so two limits cause evictions:
//
//   - The key budget bounds the keys that are not in use. addKey enforces it (fitsKeyBudget).
//   - The memory limit of the process bounds the keys and the running proof together. addKey enforces it for the proofs
//     whose size it knows in advance (fitsMemoryLimit), and freeMemory for the proof or key that is about to be made.

// loadedKey is an entry of the key cache.
type loadedKey struct {
	fingerprint key.Digest
	chainID     uint64
	bytes       int64 // approximate size in memory; unused for a registered circuit (see sizeBytes)
	peakBytes   int64 // peak memory of its largest proof; read only with a memory limit; 0 for a registered circuit
	prover      prover
}

func (k loadedKey) id() KeyID { return KeyID{ChainID: k.chainID, Fingerprint: k.fingerprint} }

// sizeBytes returns the approximate size of the key in memory. A registered circuit's key can change size with each
// proof.
func (k loadedKey) sizeBytes() int64 {
	if circuit, ok := k.prover.(circuitKey); ok {
		return circuit.Bytes()
	}
	return k.bytes
}

// isLarge reports whether the key's preprocessed values came in a memory file or through a pipe, rather than in the
// request. It may take minutes to build such a key again, so budgetedKeys exempts the latest large keys.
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

// loadKey handles a Load, and answers with Held or Failed. Like the other handlers, it returns only errors that end the
// process.
func (s *server) loadKey(l *Load) error {
	if l.Family == spec.Aggregate { // a program that verifies other proofs
		return s.loadProgram(l)
	}
	k, err := s.decodeKey(l)
	if err != nil {
		return s.write(failureMessage(0, Usage{}, fmt.Errorf("%w: %w", errNoKey, err)))
	}
	return s.addKey(k, l)
}

// loadCircuit computes the key of a registered circuit, and answers with Held or Failed. If the circuit is invalid, the
// worker fails the job that waits for the key.
func (s *server) loadCircuit(l *LoadCircuit) error {
	if l.ValuesInFile && l.KeyKind.Traits().Streamed { // The file is a pipe, which is read while the key is built.
		return s.loadStreamed(l)
	}
	// The preprocessed values are in a memory file (shared memory) or in the request. A failure to map the file ends
	// the process, whereas a failure to build the key is answered.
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
		k.JobKey, err = s.buildCircuitKey(l, engine.KeyValues{Bytes: l.Values})
	}
	if err != nil {
		k.releaseValues()
		return s.write(failureMessage(0, Usage{}, err))
	}
	return s.addKey(loadedKey{fingerprint: l.Fingerprint, prover: k}, &Load{}) // The empty Load means no preload.
}

// dropKey evicts a key, if it is cached, before another key of the same circuit is built. A job's memory plan does not
// allow for both keys.
func (s *server) dropKey(id KeyID) {
	if at := slices.IndexFunc(s.keys, func(k loadedKey) bool { return k.id() == id }); at >= 0 {
		s.evict(at)
		_ = s.write(&Evicted{Keys: []KeyID{id}}) // A broken pipe is detected when the answer is written.
	}
}

// copyOffHeap copies values to an aligned buffer outside the Go heap, where the prediction of a job's memory expects
// the values that a key reads in place. The caller gives the buffer to memory.Put.
func copyOffHeap(values []byte) (buffer []uint32, copied []byte, err error) {
	defer memory.Catch(&err)
	buffer = memory.Get(len(values)/4 + 1) // 4-byte words; the extra word holds any remainder, and makes buffer[0] exist
	copied = unsafe.Slice((*byte)(unsafe.Pointer(&buffer[0])), len(values))
	copy(copied, values)
	return buffer, copied, nil
}

func (s *server) buildCircuitKey(l *LoadCircuit, values engine.KeyValues) (custom.JobKey, error) {
	if d := blake3.Sum256(l.Body); d != l.Fingerprint {
		return nil, fmt.Errorf("%w: got circuit %x, but requested %x", errNoKey, d, l.Fingerprint)
	}
	s.recordKeyProgress(0, 0)
	defer s.keyProgress.Store(nil)
	return usercircuit.JobKey(l.Body, values, l.KeyKind, s.circuitCPU(), s.reserveKeyMemory, s.recordKeyProgress)
}

// recordKeyProgress records the progress of building a key, which the next heartbeat reports in millionths. done is the
// finished fraction of the work, and begun also includes the work that is under way.
func (s *server) recordKeyProgress(done, begun float64) {
	s.stepCount.Add(1)
	s.keyProgress.Store(&KeyProgress{Done: uint32(done * 1e6), Begun: uint32(begun * 1e6)})
}

// reserveKeyMemory frees memory before the device computes a key. It returns an error if needBytes exceeds the memory
// limit, or if the request has been cancelled.
func (s *server) reserveKeyMemory(needBytes int64) error {
	err := cmp.Or(s.checkCancelled(), engine.CheckMemory(needBytes, s.o.MemoryLimit))
	if err == nil && s.o.MemoryLimit > 0 {
		s.freeMemory(needBytes, 0 /* inUse */)
		debug.FreeOSMemory() // An evicted key may lie in the Go heap.
		// Buffers that earlier proofs have left for reuse count towards the limit too.
		if mapped, _ := memory.Mapped(); mapped > s.o.MemoryLimit-needBytes {
			memory.Trim()
		}
	}
	return err
}

// freeMemory shrinks keys, and then evicts the oldest keys, until needBytes and the remaining keys fit the memory
// limit. The last inUse keys are already counted in needBytes, and are left alone.
func (s *server) freeMemory(needBytes int64, inUse int) {
	var evicted []KeyID
	for len(s.keys) > inUse {
		others := s.keys[:len(s.keys)-inUse]
		if needBytes+totalKeyBytes(others) <= s.o.MemoryLimit {
			break
		}
		// ContainsFunc stops at the first key that shrinks. A key is evicted only if no key can shrink.
		shrunk := slices.ContainsFunc(others, loadedKey.shrink)
		if !shrunk {
			evicted = append(evicted, s.keys[0].id())
			s.evict(0)
		}
	}
	if len(evicted) > 0 {
		_ = s.write(&Evicted{Keys: evicted}) // A broken pipe is detected when the answer is written.
	}
}

// freeMemoryForMode frees memory for an unsplit proof that would exceed the memory limit in normal mode. The engine
// chooses another mode, without regard to the cached keys, and then calls this function (engine.Options.FreeMemory)
// with that mode and its predicted peak.
//
// If the mode is frugal (slower, but smaller) and its peak is below the limit, the other keys may keep 3/4 of the
// difference. With a limit of 1000 MiB and a peak of 600 MiB, they keep up to 300 MiB. Otherwise they are evicted.
func (s *server) freeMemoryForMode(m engine.Mode, peakBytes int64) {
	needBytes := s.o.MemoryLimit
	if headroom := needBytes - peakBytes; m.Frugal && headroom > 0 {
		// A quarter stays free, because the keys that remain let the Go heap accumulate more garbage.
		needBytes = peakBytes + headroom/4
	}
	s.freeMemory(needBytes, 1 /* inUse */)
}

func (s *server) evict(index int) {
	s.keys[index].prover.Release()
	s.keys = slices.Delete(s.keys, index, index+1)
}

// addKey caches a key in place of any key with the same ID, evicts the keys that no longer fit, and answers with Held.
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
	// Both loops end, because a single key meets both limits.
	for !s.fitsKeyBudget(s.keys) {
		oldest := s.budgetedKeys(s.keys)[0].id()
		s.evict(slices.IndexFunc(s.keys, func(k loadedKey) bool { return k.id() == oldest }))
	}
	for !s.fitsMemoryLimit(s.keys) {
		shrunk := slices.ContainsFunc(s.keys, loadedKey.shrink)
		if !shrunk {
			s.evict(0)
		}
	}
	h := &Held{}
	for _, k := range s.keys {
		h.Keys = append(h.Keys, k.id())
	}
	return s.write(h)
}

// insertPreloaded adds a key that no task is waiting for yet. Such a key may displace only the keys that the worker has
// listed as evictable. If it does not fit beside the others, it is released, and the cache stays unchanged.
//
// addKey evicts from the front, so the evictable keys go first, followed by k. For example, if B is evictable, the
// cache A, B, C becomes B, k, A, C.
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

// maxLargeKeys is the number of large keys (see isLarge) that are exempt from the budget, and so stay until a job
// needs their memory. Without a memory limit, only one large key is exempt.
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

// fitsKeyBudget reports whether there are at most MaxKeys keys, and the idle keys stay within the budget, whichever key
// is in use. The key in use does not count, so a single key always fits. With a budget of 64 MiB, keys of 50 and 40 MiB
// fit, but a third key of 30 MiB does not: while it is in use, the others take 90 MiB.
func (s *server) fitsKeyBudget(keys []loadedKey) bool {
	counted := s.budgetedKeys(keys)
	total := totalKeyBytes(counted)
	othersExceedBudget := func(inUse loadedKey) bool { return total-inUse.sizeBytes() > s.o.keyCacheLimit() }
	return len(keys) <= MaxKeys && !slices.ContainsFunc(counted, othersExceedBudget)
}

// fitsMemoryLimit reports whether, for each key, all other keys fit the memory limit beside that key's largest proof.
func (s *server) fitsMemoryLimit(keys []loadedKey) bool {
	total := totalKeyBytes(keys)
	othersExceedLimit := func(inUse loadedKey) bool {
		return total-inUse.sizeBytes() > max(s.o.MemoryLimit-inUse.peakBytes, 0)
	}
	return s.o.MemoryLimit <= 0 || !slices.ContainsFunc(keys, othersExceedLimit)
}

// keyCacheLimit returns the budget, in bytes, for the keys that are not in use.
func (o Options) keyCacheLimit() int64 {
	if o.KeyCacheBytes == 0 {
		return DefaultKeyCacheBytes
	}
	return o.KeyCacheBytes
}

// The size of a built-in family's key in memory is estimated as keyExpansionFactor times the size of its encoding, for
// its columns and their Merkle tree, plus keyProgramBytes for the circuit's compiled programs.
const (
	keyExpansionFactor = 4
	keyProgramBytes    = 2 << 20
)

// decodeKey decodes the key of a built-in family, and checks that it is the key that the request names.
func (s *server) decodeKey(l *Load) (loadedKey, error) {
	vk, pk, err := derive.Open(l.Blob, l.ChainID, s.cpu)
	if err != nil {
		return loadedKey{}, err
	}
	if fp := vk.Fingerprint(); fp != l.Fingerprint || vk.Family != l.Family || vk.Variant != l.Variant {
		pk.Release()
		return loadedKey{}, fmt.Errorf("got key %s of %s/%s, but requested %x of %.64q/%.64q", fp, vk.Family, vk.Variant, l.Fingerprint, l.Family, l.Variant)
	}
	k := loadedKey{
		fingerprint: l.Fingerprint,
		chainID:     l.ChainID,
		bytes:       keyProgramBytes + keyExpansionFactor*int64(len(l.Blob)),
		prover:      familyKeys{&family.Keys{VK: vk, PK: pk}},
	}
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
