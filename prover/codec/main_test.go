package codec_test

import (
	"runtime/debug"
	"testing"
)

// These tests decode a proof for each of its bits and keep nothing: at its default pace the
// collector takes half of their time.
func TestMain(m *testing.M) {
	debug.SetGCPercent(1000)
	m.Run()
}
