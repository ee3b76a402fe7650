package stack

import (
	"runtime/debug"
	"testing"
	"unsafe"
)

//go:noinline
func descend(depth int) byte {
	var frame [256]byte
	if depth > 0 {
		frame[depth] = descend(depth - 1)
	}
	return frame[depth/2]
}

// The address of a local variable changes when its stack is copied.
func TestReservedStackIsNotCopied(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // A collection may shrink the stack.
	moved := make(chan bool)
	go func() {
		Reserve()
		var local byte
		before := uintptr(unsafe.Pointer(&local))
		descend(48)
		moved <- uintptr(unsafe.Pointer(&local)) != before
	}()
	if <-moved {
		t.Error("the stack was copied after Reserve")
	}
}
