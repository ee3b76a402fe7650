//go:build !linux || portable

package crash

// refuseCoreDump has nothing to do on macOS, where the limit stops every core dump.
//
//go:norace
func refuseCoreDump() {}
