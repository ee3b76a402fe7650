package memory

import (
	"slices"

	"rpp-node/prover/platform/scratch"
)

// wipeWords is the number of words that Wipe examines at a time: one small page.
const wipeWords = 1 << 10

// Wipe overwrites every waiting buffer with zeros, and keeps it for the next Get. A buffer that
// maps a file gives up those pages instead of overwriting them. Wipe also overwrites the idle
// working memory of the NTT and Poseidon2 kernels.
func Wipe() {
	scratch.Wipe()
	pool.Lock()
	defer pool.Unlock()
	detachFree(freeShared)
	for _, r := range pool.free {
		wipe(r.words)
	}
	// A buffer that is used again may be longer than its new user needs.
	for _, r := range pool.used {
		wipe(r.words[max(r.asked, r.shared):])
	}
}

func wipe(words []uint32) {
	var zeros [4 * wipeWords]byte
	for page := range slices.Chunk(words, wipeWords) {
		// Writing to a page that was never used would make the system allocate it.
		if b := bytes(page); string(b) != string(zeros[:len(b)]) {
			clear(page)
		}
	}
}
