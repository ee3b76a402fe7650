package stack

// frameBytes makes Go choose a stack of 32 KiB, which is enough for a call that verifies a proof.
const frameBytes = 16 << 10

// Reserve grows the caller's stack. It should be the first call of a goroutine.
func Reserve() { withFrame(0) }

// withFrame has a large frame. The compiler cannot omit the array, because it does not know the index.
//
//go:noinline
func withFrame(index int) byte {
	if index == 0 { // The frame exists by now, and need not be cleared.
		return 0
	}
	var frame [frameBytes]byte
	frame[index] = 1
	return frame[index/2]
}
