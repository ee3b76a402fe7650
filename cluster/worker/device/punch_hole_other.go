//go:build !linux || portable

package device

import "errors"

// CanPunchHoles reports whether this system can free a range of a memory file. That needs Linux, so it is false here.
// The build tag "portable" selects this code on Linux too.
func CanPunchHoles() bool { return false }

func punchHole(int, int64, int64) error { return errors.ErrUnsupported }
