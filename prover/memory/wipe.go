package memory

import "slices"

// wipeWords is the number of words that Wipe examines at a time: one small page.
const wipeWords = 1 << 10

// Wipe overwrites every waiting buffer with zeros, and keeps it for the next Get. A buffer that
// maps a file gives up those pages instead of overwriting them.
func Wipe() {
	pool.Lock()
	defer pool.Unlock()
	var zeros [4 * wipeWords]byte
	detachFree()
	for _, r := range pool.free {
		for page := range slices.Chunk(r.words, wipeWords) {
			// Writing to a page that was never used would make the system allocate it.
			if b := bytes(page); string(b) != string(zeros[:len(b)]) {
				clear(page)
			}
		}
	}
}
