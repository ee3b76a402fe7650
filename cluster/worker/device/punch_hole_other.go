//go:build !linux || portable

package device

import "errors"

// CanPunchHoles reports whether this system can free a part of a memory file.
func CanPunchHoles() bool { return false }

func punchHole(int, int64, int64) error { return errors.ErrUnsupported }
