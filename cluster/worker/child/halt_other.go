//go:build !linux || portable

package child

import "syscall"

// haltWithParent does nothing, because the signal on the death of the parent is used only on Linux.
func haltWithParent(*syscall.SysProcAttr) {}
