package local

import "testing"

// pin does nothing, because macOS cannot bind a process to a core.
func pin(t *testing.T, _, _ int) { t.Log("not pinned") }
