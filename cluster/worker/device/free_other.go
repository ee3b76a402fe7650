//go:build !linux || portable

package device

import "errors"

// FreesPieces reports whether this system can free a part of a memory file.
func FreesPieces() bool { return false }

func punchHole(int, int64, int64) error { return errors.ErrUnsupported }
